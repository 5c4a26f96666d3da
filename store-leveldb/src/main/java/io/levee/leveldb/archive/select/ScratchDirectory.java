package io.levee.leveldb.archive.select;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private temporary directory, which is deleted when it is closed or the JVM is terminated. After
 * a kill, the user's next one deletes it.
 */
final class ScratchDirectory implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ScratchDirectory.class);
  private static final String PREFIX = "levee-selection-";
  private static final long STOP_SECONDS = 3;

  private final Path path;
  private final DirectoryLock lock;
  private final Thread writer = Thread.currentThread();
  private final CountDownLatch written = new CountDownLatch(1);
  private final Thread hook = new Thread(this::terminate, "levee-scratch");

  /** The calling thread writes into it, and must stop when it is interrupted. */
  ScratchDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, PREFIX);
    try {
      lock = DirectoryLock.take(path);
    } catch (IOException | RuntimeException e) {
      DurableFiles.deleteTree(path);
      throw e;
    }
    Runtime.getRuntime().addShutdownHook(hook);
    try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "[0-9]*")) {
      others.forEach(this::deleteIfAbandoned);
    } catch (IOException | DirectoryIteratorException e) {
      log.debug("Cannot look for abandoned selections in {}", parent, e);
    }
  }

  private void deleteIfAbandoned(Path other) {
    try {
      // A lock file is empty until its creator has the lock.
      if (Files.isDirectory(other, NOFOLLOW_LINKS)
          && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(path))
          && Files.size(other.resolve(DirectoryLock.FILE)) > 0) {
        DirectoryLock.takeForReading(other).close();
        DurableFiles.deleteTree(other);
      }
    } catch (IOException | EngineException e) {
      log.debug("{} is in use or cannot be deleted", other, e);
    }
  }

  Path resolve(String name) {
    return path.resolve(name);
  }

  /** Says that no more files are created. */
  void endWriting() {
    written.countDown();
  }

  private void terminate() {
    try {
      if (written.getCount() > 0) {
        writer.interrupt();
      }
      if (!written.await(STOP_SECONDS, TimeUnit.SECONDS)) {
        log.warn("The command did not stop in time. Check that {} is gone.", path);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    delete();
  }

  private synchronized void delete() {
    try {
      lock.close();
      DurableFiles.deleteTree(path);
    } catch (IOException e) { // Windows keeps a loaded native library
      log.warn("Cannot delete the temporary directory {}: {}", path, e.toString());
    }
  }

  @Override
  public void close() {
    endWriting();
    delete();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is terminating, and the hook is already running.
    }
  }
}
