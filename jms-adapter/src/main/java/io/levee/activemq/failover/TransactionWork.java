package io.levee.activemq.failover;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.activemq.command.ConsumerId;

/**
 * What a failover client has done in an open transaction, compared with what it did in the same
 * transaction on connections that it has lost. Thread-safe.
 */
final class TransactionWork {

  private final ClientHistory client;
  private final Set<ConsumerId> acknowledged = new HashSet<>();
  private final Set<ConsumerId> acknowledgedBefore = new HashSet<>();
  private boolean sent;
  private boolean sentBefore;
  private boolean mayHaveAcknowledged;

  /**
   * A transaction that {@code client} has just begun.
   *
   * @param mayHaveAcknowledged whether it may have had acknowledgements that this broker never saw
   * @param earlier the same transaction on the previous connection
   */
  TransactionWork(
      ClientHistory client, boolean mayHaveAcknowledged, Optional<TransactionWork> earlier) {
    this.client = client;
    this.mayHaveAcknowledged = mayHaveAcknowledged;
    earlier.ifPresent(work -> work.passOn(this));
  }

  private synchronized void passOn(TransactionWork replay) {
    replay.acknowledgedBefore.addAll(acknowledgedBefore);
    replay.acknowledgedBefore.addAll(acknowledged);
    replay.sentBefore = sentBefore || sent;
    replay.mayHaveAcknowledged |= mayHaveAcknowledged;
  }

  boolean wasBegunBy(ClientHistory other) {
    return client.equals(other);
  }

  synchronized void sent() {
    sent = true;
  }

  synchronized void acknowledged(ConsumerId consumer) {
    acknowledged.add(consumer);
  }

  synchronized Set<ConsumerId> acknowledgingConsumers() {
    return Set.copyOf(acknowledged);
  }

  /** Whether the broker saw work on a lost connection that has not arrived again. */
  synchronized boolean isIncomplete() {
    return (sentBefore && !sent) || !acknowledged.containsAll(acknowledgedBefore);
  }

  /** Whether it may have had acknowledgements on a lost connection, and has none on this one. */
  synchronized boolean mayHaveLostAcknowledgements() {
    return mayHaveAcknowledged && acknowledged.isEmpty();
  }

  /**
   * Whether lost acknowledgements would explain why the broker's transaction is empty. A send that
   * the broker drops, such as an expired one, leaves it empty too. Acknowledgements that arrive
   * before the first dispatch on a new connection are ignored, and so lost.
   */
  synchronized boolean isSuspectIfEmpty() {
    return (mayHaveAcknowledged || !acknowledged.isEmpty()) && !sent;
  }
}
