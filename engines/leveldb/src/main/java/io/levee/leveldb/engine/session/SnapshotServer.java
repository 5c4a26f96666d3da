package io.levee.leveldb.engine.session;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches an open store's directory for {@link Spool} requests, and serves each on its own thread.
 */
public final class SnapshotServer {

  private static final Logger log = LoggerFactory.getLogger(SnapshotServer.class);

  private static final long TICK_NANOS = 250_000_000;

  private final Path directory;
  private final Path fencedPath;
  private final LocalSnapshot disk;
  private final SessionSource sessions;
  private final Duration timeout;
  private final Thread thread = new Thread(this::run, "levee-backup");
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Map<String, CompletableFuture<Void>> senders = new HashMap<>();
  private final SenderSlots slots = new SenderSlots();
  private final CatchUp catchUp = new CatchUp();
  private volatile boolean stopping;

  /**
   * A server that is not started yet.
   *
   * @param fencedPath the name of {@code directory} that stops working when another process takes
   *     the store over, so that a former owner never answers
   * @param disk tells the free space that a session must leave
   */
  public SnapshotServer(
      Path directory, Path fencedPath, LocalSnapshot disk, SessionSource sessions) {
    this(directory, fencedPath, disk, sessions, Spool.TIMEOUT);
  }

  SnapshotServer(
      Path directory,
      Path fencedPath,
      LocalSnapshot disk,
      SessionSource sessions,
      Duration timeout) {
    this.directory = directory;
    this.fencedPath = fencedPath;
    this.disk = disk;
    this.sessions = sessions;
    this.timeout = timeout;
    thread.setDaemon(true);
  }

  public CatchUp catchUp() {
    return catchUp;
  }

  /** Deletes what an earlier opening left, and begins to answer. */
  public void start() {
    try {
      for (Path file : Spool.list(fencedPath, Spool.BELL + "*")) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      log.warn("Cannot delete the files of an old backup request in {}", directory, e);
    }
    thread.start();
  }

  /** Fails the running backups, and returns when nothing reads the engine any more. */
  public void stop() {
    stopping = true;
    LockSupport.unpark(thread);
    if (thread.isAlive()) {
      ended.join();
    }
  }

  private void run() {
    try {
      boolean warned = false;
      while (!stopping) {
        try {
          answerBell();
          warned = false;
        } catch (NoSuchFileException e) {
          log.debug("{} is gone, which the store's next write reports", directory, e);
        } catch (IOException e) {
          if (!warned) {
            log.warn("Cannot read the backup requests in {}", directory, e);
          }
          warned = true;
        } catch (OutOfMemoryError e) {
          // Logging would need heap too. The next tick looks again.
        }
        Thread.interrupted(); // or parking would return at once
        LockSupport.parkNanos(this, TICK_NANOS);
      }
    } finally {
      senders.values().forEach(CompletableFuture::join);
      ended.complete(null);
    }
  }

  private void answerBell() throws IOException {
    FileSystemSupport.refresh(directory); // or a request from another host waits for a minute
    Path bell = fencedPath.resolve(Spool.BELL);
    if (!Spool.exists(bell)) {
      return;
    }
    Files.deleteIfExists(bell);
    senders.values().removeIf(CompletableFuture::isDone);
    for (Path file : Spool.list(fencedPath, Spool.BELL + ".*")) {
      Matcher request = Spool.REQUEST.matcher(file.getFileName().toString());
      if (request.matches() && !senders.containsKey(request.group(1))) {
        send(new Spool(fencedPath, request.group(1)));
      }
    }
  }

  private void answer(Spool spool) {
    try {
      SessionServer session =
          new SessionServer(directory, spool, disk, sessions, timeout, () -> stopping);
      session.run(slots, catchUp);
      session.cleanUp();
    } catch (IOException | EngineException e) {
      log.warn("Cannot delete the files of a backup request in {}: {}", directory, e.toString());
    }
  }

  private void send(Spool spool) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread sending =
        new Thread(
            () -> {
              try {
                answer(spool);
              } finally {
                done.complete(null);
              }
            },
            "levee-backup-sender");
    sending.setDaemon(true);
    try {
      senders.put(spool.id(), done); // first, so that stop() waits for every running sender
      sending.start();
    } catch (OutOfMemoryError e) {
      done.complete(null);
      throw e;
    }
  }
}
