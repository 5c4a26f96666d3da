package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;

/**
 * Runs file operations on a thread that may be interrupted. An interrupt closes a {@code
 * FileChannel}, which must neither fail a completed write nor release a lock.
 */
public final class UninterruptibleIo {

  /** A file operation that opens the channels it uses, so that it can be run again. */
  @FunctionalInterface
  public interface Operation<T> {
    T run() throws IOException;
  }

  private UninterruptibleIo() {}

  /** Returns the result of {@code operation}, and then restores the thread's interrupt flag. */
  public static <T> T call(Operation<T> operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          return operation.run();
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
