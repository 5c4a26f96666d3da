package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The first place where a file fails verification.
 *
 * @param name the file's name in the store's directory
 * @param offset where the damaged record or block begins
 * @param problem what is wrong there
 * @param incomplete whether the file is missing, too short or cannot be opened
 */
public record FileDamage(String name, long offset, String problem, boolean incomplete) {

  /** Wrong bytes at {@code offset}. */
  public static FileDamage at(Path file, long offset, String problem) {
    return new FileDamage(file.getFileName().toString(), offset, problem, false);
  }

  /** A file that ends after {@code size} of its {@code expected} bytes. */
  public static FileDamage truncated(Path file, long size, long expected) {
    String problem = "the file ends there, but should have " + expected + " bytes";
    return new FileDamage(file.getFileName().toString(), size, problem, true);
  }

  /** A file that the store needs and does not have. */
  public static FileDamage missing(Path file) {
    return new FileDamage(file.getFileName().toString(), 0, "the file is missing", true);
  }

  /**
   * The damage that an I/O error at {@code offset} stands for.
   *
   * @throws IOException {@code error}, if the process is short of file descriptors
   */
  public static FileDamage unreadable(Path file, long offset, IOException error)
      throws IOException {
    if (error instanceof NoSuchFileException) {
      return missing(file);
    }
    if (!(error instanceof FileSystemException failed)) {
      return at(file, offset, "read error (" + error.getMessage() + ")");
    }
    String reason = failed instanceof AccessDeniedException ? "access denied" : failed.getReason();
    requireCausedByFile(file, error);
    return new FileDamage(
        file.getFileName().toString(), offset, "the file cannot be opened (" + reason + ")", true);
  }

  /** Throws if {@code file} failed to open because the process is short of file descriptors. */
  public static void requireCausedByFile(Path file, IOException error) throws IOException {
    if (error instanceof FileSystemException failed) {
      if (String.valueOf(failed.getReason()).contains("Too many open files")) {
        throw error;
      }
      // In other locales, the sign is that the directory cannot be opened either.
      if (file.getParent().toFile().list() == null) {
        throw error;
      }
    }
  }
}
