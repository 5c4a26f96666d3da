package io.levee.engine;

import java.util.Objects;
import java.util.Optional;

/** The exception for all errors of an {@link Engine}. The {@link Code} names the cause. */
public final class EngineException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The causes of errors. */
  public enum Code {
    /** The engine was closed before or during the call. Open it again. */
    CLOSED,
    /** An earlier write failed with an unknown outcome. Close and open the engine again. */
    FAILED,
    /**
     * Another process took over the store while this one was paused or had lost its lock. Writes in
     * progress may have taken effect. Nothing more is written.
     */
    TAKEN_OVER,
    /** Too little disk space is left to write safely; nothing was written. Free some space. */
    DISK_FULL,
    /** Another engine, in this or another process, has locked the directory. */
    LOCKED,
    /**
     * The directory is missing, is a file, is not writable, or contains something other than a
     * store.
     */
    DIRECTORY,
    /** Stored bytes are damaged; the message names the file or key. Nothing was changed. */
    CORRUPT,
    /** The native library is missing or cannot be loaded on this machine. */
    NATIVE_LIBRARY,
    /** The caller broke a rule of the interface, for example by closing from within a scan. */
    MISUSE,
    /** The engine was opened read-only; nothing was written. */
    READ_ONLY
  }

  private final Code code;
  private final String detail;
  private final byte[] key;

  /** Creates an exception. The message should say what happened, where, and what to do. */
  public EngineException(Code code, String message) {
    this(code, message, null);
  }

  /** Creates an exception caused by another failure. */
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

  /**
   * Creates a {@link Code#CORRUPT} exception for damage that affects only the value of {@code key}.
   */
  public static EngineException unreadableValue(byte[] key, String message, Throwable cause) {
    return new EngineException(Code.CORRUPT, message, cause, key.clone());
  }

  /**
   * Returns the key if the damage affects only its value, so that a scan can continue after it.
   * Returns empty if the extent of the damage is unknown.
   */
  public Optional<byte[]> key() {
    return Optional.ofNullable(key).map(byte[]::clone);
  }

  /** Returns the message without its code prefix. */
  public String detail() {
    return detail;
  }

  /** Returns the cause of the error. */
  public Code code() {
    return code;
  }
}
