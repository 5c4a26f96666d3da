package io.levee.store;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The exception for all store errors. The {@link Code} names the cause and the {@link Category}
 * tells the caller how to react. The message gives the values involved and what to do.
 *
 * <p>A lookup that finds nothing returns an empty result and does not throw. A {@code null} or
 * out-of-range value causes a {@link NullPointerException} or {@link IllegalArgumentException} in
 * the record that carries it.
 */
public final class StoreException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** How the caller can react to an error. */
  public enum Category {
    /** The request is invalid as it stands. Nothing changed, and a retry fails the same way. */
    REFUSED,
    /** Nothing changed, and the same request may succeed later. */
    RETRY,
    /** The request may have taken effect or may still do so. The store keeps running. */
    UNKNOWN,
    /**
     * The store is unusable until it is reopened. The failed call may or may not have taken effect;
     * recovery decides from what is on disk.
     */
    FATAL
  }

  /** The causes of errors. */
  public enum Code {
    /** No destination of that kind and name is declared. */
    UNKNOWN_DESTINATION(Category.REFUSED),
    /** The destination is already declared with different options. */
    OPTIONS_DIFFER(Category.REFUSED),
    /** The operation does not apply to this kind of destination. */
    WRONG_KIND(Category.REFUSED),
    /** The destination already holds a message with that identity. */
    DUPLICATE_ID(Category.REFUSED),
    /** The header or body exceeds the store's limit. */
    MESSAGE_TOO_LARGE(Category.REFUSED),
    /** The name exceeds the store's length limit. */
    NAME_TOO_LONG(Category.REFUSED),
    /** The destination has no such lane. */
    UNKNOWN_LANE(Category.REFUSED),
    /** The message had already expired when it reached the store. */
    ALREADY_EXPIRED(Category.REFUSED),
    /** The message to consume was already consumed or has expired. */
    MESSAGE_GONE(Category.REFUSED),
    /** The message cannot return to its origin: it was not dead-lettered, or the origin is gone. */
    NO_ORIGIN(Category.REFUSED),
    /** The JMS topic already has a subscription of that name. */
    SUBSCRIPTION_EXISTS(Category.REFUSED),
    /** No collection of that name is declared. */
    UNKNOWN_COLLECTION(Category.REFUSED),
    /** The value for a collection exceeds the store's limit. */
    VALUE_TOO_LARGE(Category.REFUSED),
    /** No log topic of that name exists. */
    NOT_A_TOPIC(Category.REFUSED),
    /** A log topic of that name already exists. */
    TOPIC_EXISTS(Category.REFUSED),
    /** The message exceeds the log topic's maximum message size. */
    TOPIC_MESSAGE_TOO_LARGE(Category.REFUSED),
    /** One transaction appends more than the log topic's retention limit. */
    TOPIC_RETAIN_EXCEEDED(Category.REFUSED),
    /** The log topic has no public rate, so anonymous clients cannot append to it. */
    TOPIC_NOT_PUBLIC(Category.REFUSED),
    /** Anonymous clients have exceeded the log topic's public rate. */
    TOPIC_RATE_EXCEEDED(Category.RETRY),
    /** The log topic already holds a message with that identity. */
    IDENTITY_EXISTS(Category.REFUSED),
    /** The producer's sequence has a gap. Append the missing messages first. */
    OUT_OF_ORDER_SEQUENCE(Category.REFUSED),
    /** The position does not exist in the log topic, or no longer does. */
    POSITION_OUT_OF_RANGE(Category.REFUSED),
    /** The log topic already has a consumer group of that name. */
    GROUP_EXISTS(Category.REFUSED),
    /** The log topic has no consumer group of that name. */
    NOT_A_GROUP(Category.REFUSED),
    /** A group cannot use its own topic as its dead-letter topic. */
    DEAD_LETTER_IS_THE_TOPIC(Category.REFUSED),
    /** The delivery is no longer valid: the message was settled or redelivered. */
    DELIVERY_LAPSED(Category.REFUSED),
    /** Data that the transaction read was changed before it committed. Retry the transaction. */
    CONFLICT(Category.RETRY),
    /** The streamed content is unfinished, was already used, or belongs to another store. */
    CONTENT_NOT_READY(Category.REFUSED),
    /** The transaction was already committed or rolled back. */
    TRANSACTION_ENDED(Category.REFUSED),
    /** The transaction exceeds the store's size limit. */
    TRANSACTION_TOO_LARGE(Category.REFUSED),
    /** The XA branch was never prepared, or is already completed. */
    UNKNOWN_BRANCH(Category.REFUSED),
    /** An XA branch with that id is already prepared, or was completed by an operator. */
    BRANCH_EXISTS(Category.REFUSED),
    /** An operator completed the XA branch heuristically, and it has not been forgotten yet. */
    BRANCH_FORCED(Category.REFUSED),
    /** The operation has to wait for the outcome of an in-doubt XA branch. */
    BRANCH_IN_DOUBT(Category.RETRY),
    /** A prepared XA branch holds the message, key or reader until the branch completes. */
    MESSAGE_HELD(Category.RETRY),
    /** The operation is not supported in an XA branch, only in a local transaction. */
    NOT_IN_BRANCH(Category.REFUSED),
    /** The write would leave less free disk space than the reserve. Acknowledging still works. */
    DISK_RESERVE(Category.RETRY),
    /** So little disk space is free that not even an acknowledgement is safe. */
    DISK_FULL(Category.RETRY),
    /** Another store, in this or another process, has locked the directory. */
    DIRECTORY_LOCKED(Category.RETRY),
    /** The directory is a file, is not writable, or contains something other than a store. */
    DIRECTORY_UNUSABLE(Category.REFUSED),
    /** The store was written by a newer version. Nothing was changed. */
    NEWER_FORMAT(Category.REFUSED),
    /** Stored data is damaged or belongs to an unknown key family. Nothing was changed. */
    CORRUPT(Category.REFUSED),
    /** The native library cannot be loaded on this machine. */
    NATIVE_LIBRARY(Category.REFUSED),
    /** The store was closed. */
    STORE_CLOSED(Category.FATAL),
    /** This or an earlier write failed with an unknown outcome. Close and reopen the store. */
    STORE_FAILED(Category.FATAL),
    /**
     * Another process took over the store while this one was paused or had lost its lock, or this
     * node no longer leads its cluster. Commits that did not return may have taken effect. Close
     * the store.
     */
    TAKEN_OVER(Category.FATAL),
    /** The calling thread was interrupted while waiting. The commit may still complete. */
    INTERRUPTED(Category.UNKNOWN),
    /** The store was opened read-only; nothing was written. */
    READ_ONLY(Category.REFUSED),
    /** The settings of a replicated store do not fit its directory or its cluster. */
    CLUSTER_CONFIGURATION(Category.REFUSED),
    /** The nodes that an admin request needs did not answer in time. It may still take effect. */
    CLUSTER_UNAVAILABLE(Category.UNKNOWN);

    private final Category category;

    Code(Category category) {
      this.category = category;
    }

    /** Returns how the caller can react to this cause. */
    public Category category() {
      return category;
    }
  }

  private static final long UNKNOWN = -1;

  private final Code code;
  private final String detail;
  private final long retryAfterMillis;
  private final transient BranchId holder;

  /** Creates an exception. The message should say what happened and what to do. */
  public StoreException(Code code, String message) {
    this(code, message, null);
  }

  /** Creates an exception caused by another failure. */
  public StoreException(Code code, String message, Throwable cause) {
    this(code, message, cause, UNKNOWN, null);
  }

  private StoreException(
      Code code, String message, Throwable cause, long retryAfterMillis, BranchId holder) {
    super(code + ": " + withAdvice(code, message), cause);
    this.code = Objects.requireNonNull(code);
    this.detail = message;
    this.retryAfterMillis = retryAfterMillis;
    this.holder = holder;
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

  /** Creates an exception for a request that may succeed after {@code millis} milliseconds. */
  public static StoreException retryAfter(long millis, Code code, String message) {
    return new StoreException(code, message, null, millis, null);
  }

  /** Not API. Creates a {@code MESSAGE_HELD} exception for something that {@code holder} holds. */
  @Internal
  public static StoreException heldBy(BranchId holder, String message) {
    return new StoreException(
        Code.MESSAGE_HELD, message, null, UNKNOWN, Objects.requireNonNull(holder, "holder"));
  }

  /** Not API. Returns the prepared branch that caused a {@code MESSAGE_HELD}, if it is known. */
  @Internal
  public Optional<BranchId> holder() {
    return Optional.ofNullable(holder);
  }

  /**
   * Returns a copy with the calling thread's stack trace and this exception as its cause. Use it to
   * rethrow an error that occurred in another thread.
   */
  public StoreException thrownHere() {
    return new StoreException(code, detail, this, retryAfterMillis, holder);
  }

  /** Returns the cause of the error. */
  public Code code() {
    return code;
  }

  /** Returns how the caller can react. */
  public Category category() {
    return code.category();
  }

  /**
   * Returns the time after which the same request may succeed, or empty if that is unknown or it
   * never will.
   */
  public OptionalLong retryAfterMillis() {
    return retryAfterMillis == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(retryAfterMillis);
  }
}
