package io.levee.leveldb.engine.index.format;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The exceptions for failed reads, worded alike for the native and the Java reader. */
public final class ReadErrors {

  private ReadErrors() {}

  /** Malformed bytes at {@code offset} of {@code file}. */
  static EngineException corrupt(Path file, String what, long offset) {
    return unreadable(file.toString(), "Corruption: " + what + " at byte " + offset, true, null);
  }

  /** A missing file or a media error is damage. Anything else, such as EMFILE, may pass. */
  public static EngineException of(Path file, IOException e) {
    if (e instanceof NoSuchFileException) {
      return unreadable(file.toString(), "the file is missing", true, e);
    }
    String reason = e.toString();
    return unreadable(file.toString(), reason, reason.endsWith("Input/output error"), e);
  }

  public static EngineException unreadable(
      String place, String reason, boolean damaged, Exception cause) {
    return new EngineException(
        damaged ? Code.CORRUPT : Code.FAILED,
        place + " cannot be read: " + reason + (damaged ? "" : "; open the store again"),
        cause);
  }
}
