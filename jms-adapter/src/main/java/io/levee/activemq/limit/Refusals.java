package io.levee.activemq.limit;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Recognizes the store's refusals and turns them into exceptions for clients. A refusal has changed
 * nothing and leaves the store running. Its code goes into the message text, the only part of an
 * exception that every protocol transmits.
 */
public final class Refusals {

  private Refusals() {}

  /** The refusal among the causes of {@code failure}, if the client should be told of it. */
  public static Optional<StoreException> find(Throwable failure) {
    for (Throwable cause = failure;
        cause != null && !(cause instanceof SuppressReplyException);
        cause = cause.getCause()) {
      if (cause instanceof StoreException e) {
        boolean refused = e.category() == Category.REFUSED || e.category() == Category.RETRY;
        return refused ? Optional.of(e) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /**
   * Creates a refusal by the adapter itself, wrapped as {@link io.levee.activemq.access.StoreGate}
   * wraps those of the store.
   */
  public static IOException of(Code code, String message) {
    StoreException refusal = new StoreException(code, message);
    return new IOException(refusal.getMessage(), refusal);
  }

  /** The exception for a refused send or acknowledgement. */
  public static JMSException toJms(StoreException refusal) {
    String code = refusal.code().name();
    JMSException error =
        switch (refusal.code()) {
          case DISK_RESERVE, DISK_FULL ->
              new ResourceAllocationException(refusal.getMessage(), code);
          default -> new JMSException(refusal.getMessage(), code);
        };
    error.initCause(refusal);
    return error;
  }

  /** Wraps a failure for which the broker alone would not have rolled the transaction back. */
  public static TransactionRolledBackException rollbackCause(Throwable failure) {
    TransactionRolledBackException cause = new TransactionRolledBackException(failure.getMessage());
    cause.initCause(failure);
    return cause;
  }

  /** The exception for a transaction that was rolled back because of {@code cause}. */
  public static Exception rolledBack(TransactionId id, Throwable cause) {
    String message = "Transaction " + id + " was rolled back: " + cause.getMessage();
    Exception error =
        id.isXATransaction()
            ? Transaction.newXAException(message, XAException.XA_RBROLLBACK)
            : new TransactionRolledBackException(message);
    error.initCause(cause);
    return error;
  }

  /** The exception for a refusal in a step that the broker runs after the commit. */
  public static Exception afterCommit(TransactionId id, StoreException refusal) {
    String message =
        "Transaction %s was committed, but a later step failed: %s"
            .formatted(id, refusal.getMessage());
    Exception error =
        id.isXATransaction()
            ? Transaction.newXAException(message, XAException.XAER_RMERR)
            : new JMSException(message, refusal.code().name());
    error.initCause(refusal);
    return error;
  }
}
