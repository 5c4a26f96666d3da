package io.levee.leveldb.archive.select;

import io.levee.leveldb.engine.directory.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A private temporary directory, which is deleted when it is closed or the JVM is terminated. */
final class ScratchDirectory implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ScratchDirectory.class);
  private static final long STOP_SECONDS = 3;

  private final Path path;
  private final Thread writer = Thread.currentThread();
  private final CountDownLatch written = new CountDownLatch(1);
  private final Thread hook = new Thread(this::terminate, "levee-scratch");

  /** The calling thread writes into it, and must stop when it is interrupted. */
  ScratchDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, "levee-selection-");
    Runtime.getRuntime().addShutdownHook(hook);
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
