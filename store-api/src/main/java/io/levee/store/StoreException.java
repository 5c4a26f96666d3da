package io.levee.store;

import java.util.Objects;
import java.util.OptionalLong;

/**
 * The one exception of the store. Its {@link Category} says what the caller can do, its {@link
 * Code} names the cause, its message says what, where, which values and what to do.
 *
 * <p>Absence is never an exception: it is an empty answer. A {@code null} or a value outside its
 * documented range is an {@link IllegalArgumentException} or {@link NullPointerException} of the
 * record that carries it.
 */
public final class StoreException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** What the caller can do. */
  public enum Category {
    /** The request cannot be granted as it is; nothing was changed. Asking again gives the same. */
    REFUSED,
    /** Nothing was changed; the same request may succeed later. */
    RETRY,
    /** What was asked for may have happened or still happen; the store goes on. */
    UNKNOWN,
    /**
     * The store answers nothing more until it is opened again. What the failed call asked for may
     * or may not have happened; opening decides from disk.
     */
    FATAL
  }

  /** The named causes. */
  public enum Code {
    /** No destination of that kind and name is declared. */
    UNKNOWN_DESTINATION(Category.REFUSED),
    /** The destination is declared with other options. */
    OPTIONS_DIFFER(Category.REFUSED),
    /** The operation does not fit the kind of the destination. */
    WRONG_KIND(Category.REFUSED),
    /** A message of that identity is stored in that destination. */
    DUPLICATE_ID(Category.REFUSED),
    /** Header or body is larger than the store's limit. */
    MESSAGE_TOO_LARGE(Category.REFUSED),
    /** The name is larger than the store's limit. */
    NAME_TOO_LONG(Category.REFUSED),
    /** The lane is not one of the destination's lanes. */
    UNKNOWN_LANE(Category.REFUSED),
    /** The expiry had already passed when the message was given to the store. */
    ALREADY_EXPIRED(Category.REFUSED),
    /** The message was taken before, or its time has passed: its effects belong to another. */
    MESSAGE_GONE(Category.REFUSED),
    /** The message has no origin to return to: it was not dead-lettered, or its origin is gone. */
    NO_ORIGIN(Category.REFUSED),
    /** The topic has a subscription of that name. */
    SUBSCRIPTION_EXISTS(Category.REFUSED),
    /** No collection of that name is declared. */
    UNKNOWN_COLLECTION(Category.REFUSED),
    /** The value for a collection is larger than the store's limit. */
    VALUE_TOO_LARGE(Category.REFUSED),
    /** There is no topic of that name. */
    NOT_A_TOPIC(Category.REFUSED),
    /** There is a topic of that name. */
    TOPIC_EXISTS(Category.REFUSED),
    /** The message is larger than its topic takes. */
    TOPIC_MESSAGE_TOO_LARGE(Category.REFUSED),
    /** One transaction appends more to a topic than the topic keeps. */
    TOPIC_RETAIN_EXCEEDED(Category.REFUSED),
    /** The topic has no public rate: only those append to it whom the program knows. */
    TOPIC_NOT_PUBLIC(Category.REFUSED),
    /** Those whom nobody knows append more to the topic than its public rate allows. */
    TOPIC_RATE_EXCEEDED(Category.RETRY),
    /** The topic holds a message of that identity. */
    IDENTITY_EXISTS(Category.REFUSED),
    /** Messages of that producer are missing before this one: it appends them first. */
    OUT_OF_ORDER_SEQUENCE(Category.REFUSED),
    /** The topic has no such position, or not any more. */
    POSITION_OUT_OF_RANGE(Category.REFUSED),
    /** The topic has a group of that name. */
    GROUP_EXISTS(Category.REFUSED),
    /** The topic has no group of that name. */
    NOT_A_GROUP(Category.REFUSED),
    /** A topic cannot take the dead letters of its own group. */
    DEAD_LETTER_IS_THE_TOPIC(Category.REFUSED),
    /** The message was settled, or handed out again: this delivery does not hold it any more. */
    DELIVERY_LAPSED(Category.REFUSED),
    /** What the transaction has read was changed before it was committed. Do it again. */
    CONFLICT(Category.RETRY),
    /** The content was not finished, was used before, or belongs to another store. */
    CONTENT_NOT_READY(Category.REFUSED),
    /** The transaction was committed or rolled back before. */
    TRANSACTION_ENDED(Category.REFUSED),
    /** The transaction is larger than the store's limit. */
    TRANSACTION_TOO_LARGE(Category.REFUSED),
    /** No branch of that name is prepared, or not any more. */
    UNKNOWN_BRANCH(Category.REFUSED),
    /** A branch of that name was prepared and not ended, or ended by an operator. */
    BRANCH_EXISTS(Category.REFUSED),
    /** An operator ended the branch with an outcome of his own; it waits to be forgotten. */
    BRANCH_FORCED(Category.REFUSED),
    /** A branch has promised something here, and its outcome is not known yet. */
    BRANCH_IN_DOUBT(Category.RETRY),
    /** A prepared branch holds the message, the key or the reader until its outcome is known. */
    MESSAGE_HELD(Category.RETRY),
    /** The operation cannot be promised; only committed at once. */
    NOT_IN_BRANCH(Category.REFUSED),
    /** The write would leave less free disk than the reserve. Acknowledging still works. */
    DISK_RESERVE(Category.RETRY),
    /** So little disk is free that not even an acknowledgement is safe. */
    DISK_FULL(Category.RETRY),
    /** Another store, in this process or another, has the directory. */
    DIRECTORY_LOCKED(Category.RETRY),
    /** The directory is a file, cannot be written, or holds something else. */
    DIRECTORY_UNUSABLE(Category.REFUSED),
    /** The store was written by a newer version. Nothing was changed. */
    NEWER_FORMAT(Category.REFUSED),
    /** Stored bytes are damaged or of an unknown family. Nothing was changed. */
    CORRUPT(Category.REFUSED),
    /** The native library cannot be loaded on this machine. */
    NATIVE_LIBRARY(Category.REFUSED),
    /** The store was closed. */
    STORE_CLOSED(Category.FATAL),
    /** A write failed with an unknown outcome, now or before. Close the store and open it again. */
    STORE_FAILED(Category.FATAL),
    /**
     * Another process has opened the store and goes on with it, while this one was paused or after
     * it had lost its lock. What was not answered may have happened. Close the store.
     */
    TAKEN_OVER(Category.FATAL),
    /** The calling thread was interrupted while it waited; the commit may go on without it. */
    INTERRUPTED(Category.UNKNOWN),
    /** The store was opened read-only; nothing was written. */
    READ_ONLY(Category.REFUSED);

    private final Category category;

    Code(Category category) {
      this.category = category;
    }

    /** What the caller can do about this cause. */
    public Category category() {
      return category;
    }
  }

  private static final long UNKNOWN = -1;

  private final Code code;
  private final String detail;
  private final long retryAfterMillis;

  /** An error with its cause's name and a message that says what, where and what to do. */
  public StoreException(Code code, String message) {
    this(code, message, null);
  }

  /** An error that another failure caused. */
  public StoreException(Code code, String message, Throwable cause) {
    this(code, message, cause, UNKNOWN);
  }

  private StoreException(Code code, String message, Throwable cause, long retryAfterMillis) {
    super(code + ": " + message, cause);
    this.code = Objects.requireNonNull(code);
    this.detail = message;
    this.retryAfterMillis = retryAfterMillis;
  }

  /** An error that will be over in so many milliseconds. */
  public static StoreException retryAfter(long millis, Code code, String message) {
    return new StoreException(code, message, null, millis);
  }

  /**
   * The same error as thrown by the calling thread, with this one as its cause: for an error that
   * came about in another thread.
   */
  public StoreException thrownHere() {
    return new StoreException(code, detail, this, retryAfterMillis);
  }

  /** The named cause. */
  public Code code() {
    return code;
  }

  /** What the caller can do. */
  public Category category() {
    return code.category();
  }

  /**
   * After how long the same request may succeed; empty when nobody knows, or when it never does.
   */
  public OptionalLong retryAfterMillis() {
    return retryAfterMillis == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(retryAfterMillis);
  }
}
