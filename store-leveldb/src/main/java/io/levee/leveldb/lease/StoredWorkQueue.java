package io.levee.leveldb.lease;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.CrashMarks;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.worker.ConsumerLog;
import io.levee.store.worker.LeaseSource;
import io.levee.store.worker.LeaseTiming;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A {@link WorkQueue}: takes leases from the queue's {@link LeaseTable} and commits the results.
 */
final class StoredWorkQueue implements WorkQueue, LeaseSource {

  private static final String CRASHED = "the process ended while no other queue job was running";

  private final MessageStore store;
  private final StoreGateway gateway;
  private final WorkQueues tables;
  private final Destination queue;
  private final WorkQueueOptions options;
  private final LeaseTiming timing;

  StoredWorkQueue(
      MessageStore store,
      StoreGateway gateway,
      WorkQueues tables,
      Destination queue,
      WorkQueueOptions options,
      LeaseTiming timing) {
    this.store = store;
    this.gateway = gateway;
    this.tables = tables;
    this.queue = queue;
    this.options = options;
    this.timing = timing;
  }

  @Override
  public StoredWorkQueue forConsumer() {
    return new StoredWorkQueue(store, gateway, tables, queue, options, timing.forConsumer());
  }

  LeaseTiming timing() {
    return timing;
  }

  @Override
  public Destination destination() {
    return queue;
  }

  @Override
  public WorkQueueOptions options() {
    return options;
  }

  MessageStore store() {
    return store;
  }

  CrashIsolation isolation() {
    return tables.isolation();
  }

  boolean belongsTo(StoreGateway other) {
    return gateway == other;
  }

  @Override
  public Optional<QueueDelivery> receive(long timeoutMillis) {
    requireNotNegative("timeoutMillis", timeoutMillis);
    gateway.requireMayWait();
    LeaseTable table = tables.tableOf(queue);
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    long begin = System.nanoTime();
    while (true) {
      Optional<LeaseTable.Claim> claim =
          claim(table, Math.max(0, timeoutNanos - (System.nanoTime() - begin)));
      if (claim.isEmpty()) {
        return Optional.empty();
      }
      Lease lease = claim.get().lease();
      int failed = lease.message().redeliveries();
      if (claim.get().takeover()) {
        takeOver(lease);
      } else if (CrashMarks.crashedAlone(lease.state().unfinished())) {
        countCrash(lease);
      } else if (!isLastAttempt(failed, options)) {
        return Optional.of(lease);
      } else if (table.revoke(lease)) {
        String reason = "%d attempts failed or did not finish".formatted(failed);
        recordFailure(lease, failed, options.deadLetterChannel(), reason, 0, 0);
      }
    }
  }

  private Optional<LeaseTable.Claim> claim(LeaseTable table, long timeoutNanos) {
    try {
      return table.claim(this, timeoutNanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(
          Code.INTERRUPTED,
          "Interrupted while receiving from %s. No message was leased.".formatted(queue),
          e);
    }
  }

  /**
   * The commit orders the takeover after an acknowledgement that the writer has already accepted:
   * it then finds the message gone or held, and the message is not delivered again.
   */
  private void takeOver(Lease expired) {
    Optional<String> channel = channelAfter(expired.attempt(), expired.options());
    String reason = expired.takeoverReason();
    int mark = CrashMarks.countedMark(expired.state().unfinished());
    if (recordFailure(expired, expired.attempt(), channel, reason, 0, mark) && channel.isEmpty()) {
      ConsumerLog.warn(
          "Redelivering message %s of %s after attempt %d: %s."
              .formatted(expired.position(), queue, expired.attempt(), reason));
    }
  }

  /** The job stays a suspect, so its next attempt runs alone too. */
  private void countCrash(Lease lease) {
    int attempt = lease.attempt();
    Optional<String> channel = channelAfter(attempt, options);
    long backoff = options.backoffMillis(attempt);
    if (lease.table().revoke(lease)
        && recordFailure(
            lease,
            attempt,
            channel,
            CRASHED,
            backoff,
            CrashMarks.countedMark(lease.state().unfinished()))
        && channel.isEmpty()) {
      ConsumerLog.warn(
          "Attempt %d at message %s of %s failed: %s. It is retried in %d ms."
              .formatted(attempt, lease.position(), queue, CRASHED, backoff));
    }
  }

  /** Stores a {@link CrashIsolation} mark. It survives a kill -9. */
  void mark(Lease lease, int unfinished) {
    Intent mark = new Intent.SetDeliveryState(lease.position(), unfinished, 0);
    gateway.executeThroughInterrupts(
        List.of(lease.check(gateway), mark), CommitDurability.BUFFERED);
  }

  @Override
  public boolean acknowledge(QueueDelivery delivery) {
    Lease lease = Lease.of(delivery);
    if (!isOwn(lease) || !lease.table().isActive(lease)) {
      return false;
    }
    try {
      gateway.execute(lease.acknowledgement(gateway));
      return true;
    } catch (StoreException e) {
      if (e.code() != Code.DELIVERY_LAPSED && e.code() != Code.MESSAGE_HELD) {
        throw e;
      }
      return false;
    }
  }

  @Override
  public boolean extend(QueueDelivery delivery, long millis) {
    requireNotNegative("millis", millis);
    Lease lease = Lease.of(delivery);
    return isOwn(lease) && lease.table().extend(lease, millis);
  }

  @Override
  public boolean release(QueueDelivery delivery, long delayMillis) {
    requireNotNegative("delayMillis", delayMillis);
    Lease lease = Lease.of(delivery);
    if (!isOwn(lease) || !lease.table().revoke(lease)) {
      return false;
    }
    boolean stored = false;
    try {
      stored = (delayMillis > 0 || lease.isMarked()) && storeRelease(lease, delayMillis);
    } finally {
      lease.table().reschedule(lease, stored ? 0 : delayMillis);
    }
    return true;
  }

  /** Returns false if the store cannot take the write now. The delay is then kept in memory. */
  private boolean storeRelease(Lease lease, long delayMillis) {
    if (!gateway.mayWait()) {
      return false;
    }
    Intent state =
        new Intent.SetDeliveryState(lease.position(), lease.state().unfinished(), delayMillis);
    try {
      gateway.executeThroughInterrupts(List.of(state), CommitDurability.BUFFERED);
      return true;
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.RETRY) {
        throw e;
      }
      ConsumerLog.warn(
          "Released message %s of %s, but could not store that: its delay ends at a restart. %s"
              .formatted(lease.position(), queue, e.getMessage()));
      return false;
    }
  }

  @Override
  public boolean retry(QueueDelivery delivery, String reason, long delayMillis) {
    requireNotNegative("delayMillis", delayMillis);
    Lease lease = Lease.of(delivery);
    return fail(lease, channelAfter(lease.attempt(), options), reason, delayMillis);
  }

  @Override
  public boolean reject(QueueDelivery delivery, String reason) {
    Lease lease = Lease.of(delivery);
    boolean rejected = fail(lease, options.deadLetterChannel(), reason, lastBackoffMillis());
    if (rejected && options.deadLetterChannel().isEmpty()) {
      ConsumerLog.warn(
          ("Message %s of %s was rejected, but there is no dead-letter channel. It stays in the"
                  + " queue and is retried in %d ms. Reason: %s")
              .formatted(lease.position(), queue, lastBackoffMillis(), ConsumerLog.cut(reason)));
    }
    return rejected;
  }

  private boolean fail(Lease lease, Optional<String> channel, String reason, long delayMillis) {
    String stored = ConsumerLog.cut(Objects.requireNonNull(reason, "reason"));
    gateway.requireMayWait();
    return isOwn(lease)
        && lease.table().revoke(lease)
        && recordFailure(lease, lease.attempt(), channel, stored, delayMillis, 0);
  }

  /**
   * Stores the number of failed attempts for a revoked lease, then dead-letters or reschedules the
   * message. A count and a backoff are not synced: losing them in a power failure only allows one
   * more attempt.
   *
   * @param unfinished the {@link CrashIsolation} mark that remains on the message
   * @return false if the message is gone or held
   */
  private boolean recordFailure(
      Lease revoked,
      int attempts,
      Optional<String> channel,
      String reason,
      long delayMillis,
      int unfinished) {
    Position position = revoked.position();
    List<Intent> intents = new ArrayList<>();
    intents.add(new Intent.RecordRedelivery(position, attempts));
    if (channel.isEmpty()) {
      intents.add(new Intent.SetDeliveryState(position, unfinished, delayMillis));
    }
    Receipt receipt;
    try {
      if (channel.isPresent()) {
        tables.declareChannel(channel.get());
        intents.add(new Intent.DeadLetter(position, channel.get(), reason));
      }
      receipt =
          gateway.executeThroughInterrupts(
              intents, channel.isPresent() ? CommitDurability.SYNC : CommitDurability.BUFFERED);
    } catch (RuntimeException e) {
      boolean held = e instanceof StoreException refusal && refusal.code() == Code.MESSAGE_HELD;
      revoked.table().reinstate(revoked, held ? 0 : revoked.options().leaseMillis());
      if (held) {
        return false;
      }
      throw e;
    }
    // The next claim finds a stored wait, and drops the slot.
    revoked.table().reschedule(revoked, channel.isEmpty() ? 0 : delayMillis);
    boolean applied = receipt.appliedCount() > 0;
    if (applied && channel.isPresent()) {
      ConsumerLog.warn(
          "Moved message %s of %s to dead-letter channel %s after attempt %d. Reason: %s"
              .formatted(position, queue, channel.get(), attempts, reason));
    }
    return applied;
  }

  private static Optional<String> channelAfter(int attempt, WorkQueueOptions options) {
    return isLastAttempt(attempt, options) ? options.deadLetterChannel() : Optional.empty();
  }

  private static boolean isLastAttempt(int attempt, WorkQueueOptions options) {
    return options.maxAttempts() > 0 && attempt >= options.maxAttempts();
  }

  private long lastBackoffMillis() {
    return options.backoffMillis(Integer.MAX_VALUE);
  }

  /** Whether the lease is valid in this store. Throws if the store is closed. */
  private boolean isOwn(Lease lease) {
    gateway.requireOpen();
    if (!lease.queue().equals(queue)) {
      throw new IllegalArgumentException(
          "Cannot settle a delivery of %s in %s. Use the work queue that received it."
              .formatted(lease.queue(), queue));
    }
    return lease.isValidIn(gateway);
  }

  private static void requireNotNegative(String name, long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException(name + " must be 0 or more, not " + millis);
    }
  }
}
