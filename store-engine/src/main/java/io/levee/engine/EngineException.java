package io.levee.engine;

import java.util.Objects;
import java.util.Optional;

/** The one exception of an {@link Engine}: what went wrong, as a {@link Code} to act on. */
public final class EngineException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** What went wrong. */
  public enum Code {
    /** The engine was closed before or during the call. Open it again. */
    CLOSED,
    /** An earlier write failed with an unknown outcome. Close and open the engine again. */
    FAILED,
    /**
     * Another process has opened the store since, and goes on with it: this one was paused, or has
     * lost its lock. What was under way may have happened; nothing else is written any more.
     */
    TAKEN_OVER,
    /** Too little disk space is left to write safely; nothing was written. Free some space. */
    DISK_FULL,
    /** Another engine, in this process or another, has the directory. */
    LOCKED,
    /** The directory is missing, is a file, cannot be written, or holds something else. */
    DIRECTORY,
    /** Stored bytes are damaged; the message names the file or key. Nothing was changed. */
    CORRUPT,
    /** The native library is missing or cannot be loaded on this machine. */
    NATIVE_LIBRARY,
    /** The caller broke a rule of the interface, as closing from within a scan. */
    MISUSE,
    /** The engine was opened read-only; nothing was written. */
    READ_ONLY
  }

  private final Code code;
  private final String detail;
  private final byte[] key;

  /** An error with its code and a message that says what, where and what to do. */
  public EngineException(Code code, String message) {
    this(code, message, null);
  }

  /** An error with the failure that caused it. */
  public EngineException(Code code, String message, Throwable cause) {
    this(code, message, cause, null);
  }

  private EngineException(Code code, String message, Throwable cause, byte[] key) {
    super(code + ": " + withAdvice(code, message), cause);
    this.code = Objects.requireNonNull(code);
    this.detail = withAdvice(code, message);
    this.key = key;
  }

  /** Every report of damage ends by naming the way out, so no caller has to. */
  private static String withAdvice(Code code, String message) {
    if (code != Code.CORRUPT || message == null || message.contains("levee repair")) {
      return message;
    }
    return message
        + (message.endsWith(".")
            ? " Run 'levee repair' or restore a backup."
            : "; run 'levee repair' or restore a backup");
  }

  /** A {@link Code#CORRUPT} that is about the value of one key alone. */
  public static EngineException unreadableValue(byte[] key, String message, Throwable cause) {
    return new EngineException(Code.CORRUPT, message, cause, key.clone());
  }

  /**
   * The key whose value alone cannot be read: a scan can go on right behind it. Empty where it is
   * not known how much is damaged.
   */
  public Optional<byte[]> key() {
    return Optional.ofNullable(key).map(byte[]::clone);
  }

  /** The message without the code in front of it. */
  public String detail() {
    return detail;
  }

  /** What went wrong. */
  public Code code() {
    return code;
  }
}
