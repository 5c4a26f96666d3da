package io.levee.cli.admin;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Gives the files that a command creates as root to the user who owns the store, when it is closed
 * or the JVM is terminated. For any other user it does nothing.
 *
 * <p>Create it before the first write, on the thread that does the work, and close it after
 * everything that writes has been closed. On Ctrl-C or SIGTERM that thread is interrupted and has a
 * few seconds to get there.
 */
public final class Ownership implements Closeable {

  private static final long STOP_SECONDS = 3;
  private static final long REMOTE_SECONDS = 20;

  private final Optional<FileOwner> owner;
  private final Instant began = Instant.now();
  private final List<OwnedTree> trees = new CopyOnWriteArrayList<>();
  private final Map<Path, OwnedTree> remoteTrees = new ConcurrentHashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread worker = Thread.currentThread();
  private final Thread hook = new Thread(this::terminate, "levee-ownership");
  private volatile AutoCloseable writer = this::interruptWorker;

  private Ownership(Optional<FileOwner> owner) {
    this.owner = owner;
  }

  /**
   * For a file or directory that the command changes or creates. The owner is that of {@code
   * target}; if that is missing, or empty and root's, that of its parent, then of {@code fallback}.
   */
  public static Ownership of(Path target, Path... fallback) throws IOException {
    return begin(target, Stream.concat(Stream.of(existingParent(target)), Stream.of(fallback)));
  }

  /**
   * For a copy of the store in {@code source}. The owner is that of {@code target}; if that is
   * missing, or empty and root's, that of {@code source}, then of the target's parent.
   */
  public static Ownership ofCopy(Path source, Path target) throws IOException {
    return begin(target, Stream.of(source, existingParent(target)));
  }

  private static Ownership begin(Path target, Stream<Path> models) throws IOException {
    if (!FileOwner.runsAsRoot()) {
      return new Ownership(Optional.empty());
    }
    // A directory with content keeps its owner: it may be a mistyped path such as /etc.
    Stream<Path> others = OwnedTree.isVacant(target) ? models : Stream.empty();
    Ownership ownership =
        new Ownership(FileOwner.firstOf(Stream.concat(Stream.of(target), others).toList()));
    if (ownership.owner.isPresent()) {
      ownership.include(target);
      Runtime.getRuntime().addShutdownHook(ownership.hook);
    }
    return ownership;
  }

  private static Path existingParent(Path target) {
    Path parent = target.toAbsolutePath();
    do {
      parent = parent.getParent() == null ? parent : parent.getParent();
    } while (parent.getParent() != null && !Files.exists(parent, NOFOLLOW_LINKS));
    return parent;
  }

  /** Also covers {@code path}, such as a staging directory beside the target. Call it before. */
  public Ownership include(Path path) throws IOException {
    if (owner.isPresent()) {
      trees.add(OwnedTree.at(path, began));
    }
    return this;
  }

  /** Like {@link #include}, for a disk that may hang. Handing it over has a time limit. */
  public Ownership includeRemote(Path path) throws IOException {
    if (owner.isPresent()) {
      remoteTrees.put(path, OwnedTree.at(path, began));
    }
    return this;
  }

  /** On Ctrl-C or SIGTERM, closes {@code running} instead of interrupting the working thread. */
  public void stopOnTermination(AutoCloseable running) {
    writer = running;
  }

  /** Opens a resource whose {@code close} also closes this. So does a failure to open it. */
  <T extends AutoCloseable> T open(Class<T> type, Callable<T> opening) throws IOException {
    T resource;
    try {
      resource = opening.call();
    } catch (IOException | RuntimeException | Error e) {
      closeAfter(e);
      throw e;
    } catch (Exception e) {
      closeAfter(e);
      throw new IOException(e);
    }
    if (owner.isEmpty()) {
      return resource;
    }
    stopOnTermination(resource);
    InvocationHandler forward =
        (proxy, method, arguments) -> {
          try {
            return method.invoke(resource, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          } finally {
            if (method.getName().equals("close")) {
              closeUnchecked();
            }
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, forward));
  }

  private void closeAfter(Throwable failure) {
    try {
      close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private void closeUnchecked() {
    try {
      close();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private void interruptWorker() throws InterruptedException {
    worker.interrupt();
    if (!closed.await(STOP_SECONDS, TimeUnit.SECONDS)) {
      System.err.println("levee: The command did not stop in time. Check the owner of its files.");
    }
  }

  @SuppressWarnings("try") // the files change owner even if the writer fails to close
  private void terminate() {
    try (Closeable last = this::handOver) {
      writer.close();
    } catch (Exception e) {
      System.err.println("levee: " + e.getMessage());
    }
  }

  private synchronized void handOver() throws IOException {
    for (OwnedTree tree : trees) {
      tree.giveTo(owner.orElseThrow());
    }
    for (Path path : List.copyOf(remoteTrees.keySet())) {
      handOverRemote(path, remoteTrees.remove(path));
    }
  }

  private void handOverRemote(Path path, OwnedTree tree) throws IOException {
    FutureTask<Path> giving =
        new FutureTask<>(() -> {
          tree.giveTo(owner.orElseThrow());
          return path;
        });
    Thread thread = new Thread(giving, "levee-owner");
    thread.setDaemon(true);
    thread.start();
    try {
      giving.get(REMOTE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      System.err.println(
          "levee: "
              + path
              + " did not answer in time. Give its new files to the store's owner with chown -R.");
    }
  }

  @Override
  public void close() throws IOException {
    try {
      handOver();
    } finally {
      closed.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The JVM is terminating, and the hook is already running.
      }
    }
  }
}
