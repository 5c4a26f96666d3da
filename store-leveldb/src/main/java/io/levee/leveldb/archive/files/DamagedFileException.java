package io.levee.leveldb.archive.files;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A file of an archive is missing or damaged. The message is a sentence that names it. */
public final class DamagedFileException extends IOException {

  private static final long serialVersionUID = 1L;

  private final transient Path unusable;
  private final String problem;

  DamagedFileException(Path unusable, Path file, String what, Throwable cause) {
    super(file + " " + what + ".", cause);
    this.unusable = unusable;
    problem = (file.equals(unusable) ? "it" : file.toString()) + " " + what;
  }

  /** Returns {@code cause} itself if the file may be intact. */
  static IOException unreadable(Path unusable, Path file, IOException cause) {
    if (cause instanceof AccessDeniedException || cause instanceof DamagedFileException) {
      return cause;
    }
    String what =
        cause instanceof NoSuchFileException ? "is missing" : "cannot be read (" + cause + ")";
    return new DamagedFileException(unusable, file, what, cause);
  }

  /** Whether the disk refused the read, so that the file itself may be intact. */
  public boolean isReadError() {
    return getCause() instanceof IOException cause
        && !(cause instanceof NoSuchFileException || cause instanceof EOFException);
  }

  /** What is wrong with {@link #unusable}, as a clause. */
  public String problem() {
    return problem;
  }

  /** The commit file, or the manifest of the base, that cannot be used. */
  public Path unusable() {
    return unusable;
  }
}
