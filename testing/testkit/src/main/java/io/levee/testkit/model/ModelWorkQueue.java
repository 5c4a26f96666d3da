package io.levee.testkit.model;

import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Position;
import io.levee.store.QueueDelivery;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A work queue of the model. A receive searches the whole queue, and polls while it waits. */
record ModelWorkQueue(ModelStore model, Destination destination, WorkQueueOptions options)
    implements WorkQueue {

  private static final int MAX_REASON_CHARACTERS = 1024;
  private static final long POLL_NANOS = 1_000_000;
  private static final String CRASHED = "the process ended while no other queue job was running";

  static WorkQueue open(ModelStore model, Destination queue, WorkQueueOptions options) {
    ModelState state = model.state();
    ModelCommit.refuseUnless(queue.kind() == Destination.Kind.QUEUE, Code.WRONG_KIND, queue);
    state.require(queue);
    ModelWorkQueue opened = new ModelWorkQueue(model, queue, options);
    options.deadLetterChannel().ifPresent(opened::declare);
    return opened;
  }

  private void declare(String name) {
    Destination channel = Destination.deadLetterChannel(name);
    if (model.find(channel).isEmpty()) {
      model.declare(channel);
    }
  }

  @Override
  public Optional<QueueDelivery> receive(long timeoutMillis) {
    requireNotNegative(timeoutMillis);
    long begin = System.nanoTime();
    while (true) {
      ModelCommit.refuseUnless(
          !Thread.currentThread().isInterrupted(), Code.INTERRUPTED, destination);
      Optional<QueueDelivery> received = receiveNow();
      if (received.isPresent()
          || System.nanoTime() - begin >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
        return received;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private Optional<QueueDelivery> receiveNow() {
    if (model.state().require(destination).isDueAt(model.nowMillis())) {
      commit(model.begin(), CommitDurability.BUFFERED); // every commit first appends due jobs
    }
    ModelLeases leases = model.leases();
    synchronized (leases) {
      for (Optional<ModelMessage> next = first(); next.isPresent(); next = first()) {
        StoredMessage message = next.get().stored(model.limits());
        Optional<ModelLease> expired = leases.find(message.position());
        ModelRetry retry = model.state().require(destination).retryOf(message.position());
        ModelLease lease = new ModelLease(model, destination, options, message, retry);
        if (expired.isPresent()) {
          ModelLease old = expired.get();
          Optional<String> channel = channelAfter(old.attempt(), old.options);
          fail(old, old.attempt(), channel, old.takeoverReason, 0, old.retry.unfinishedRuns());
        } else if (retry.crashedAlone()) {
          int attempt = lease.attempt();
          long backoff = options.backoffMillis(attempt);
          int uncounted = retry.unfinishedRuns() - 1;
          fail(lease, attempt, channelAfter(attempt, options), CRASHED, backoff, uncounted);
        } else if (channelAfter(message.redeliveries(), options).isPresent()) {
          String reason = message.redeliveries() + " attempts failed or did not finish";
          fail(lease, message.redeliveries(), options.deadLetterChannel(), reason, 0, 0);
        } else {
          leases.grant(lease);
          return Optional.of(lease);
        }
      }
      return Optional.empty();
    }
  }

  private Optional<ModelMessage> first() {
    ModelState state = model.state();
    ModelDestination queue = state.require(destination);
    long now = model.nowMillis();
    boolean keepsExpired = queue.options.expiry() == DestinationOptions.Expiry.KEEP;
    return queue.messages.values().stream()
        .filter(message -> keepsExpired || !message.isExpired(now))
        .filter(message -> !state.isHeld(message.position()))
        .filter(message -> model.leases().isAvailable(message.position()))
        .filter(message -> queue.retryOf(message.position()).availableAtMillis() <= now)
        .min(Comparator.comparing(ModelMessage::position));
  }

  @Override
  public boolean acknowledge(QueueDelivery delivery) {
    return ifActive(
        delivery,
        lease -> {
          StoreTransaction transaction = model.begin();
          transaction.acknowledge(lease);
          transaction.commit();
        });
  }

  @Override
  public boolean extend(QueueDelivery delivery, long millis) {
    requireNotNegative(millis);
    return ifActive(delivery, lease -> model.leases().delay(lease.position(), millis));
  }

  @Override
  public boolean release(QueueDelivery delivery, long delayMillis) {
    requireNotNegative(delayMillis);
    return ifActive(
        delivery,
        lease -> {
          lease.revoked = true;
          ModelTransaction transaction = new ModelTransaction(model);
          transaction.setRetry(lease.position(), delayMillis, lease.retry.unfinishedRuns());
          commit(transaction, CommitDurability.BUFFERED);
          model.leases().delay(lease.position(), 0);
        });
  }

  @Override
  public boolean retry(QueueDelivery delivery, String reason, long delayMillis) {
    requireNotNegative(delayMillis);
    Optional<String> channel = channelAfter(delivery.attempt(), options);
    return ifActive(
        delivery, lease -> fail(lease, lease.attempt(), channel, reason, delayMillis, 0));
  }

  @Override
  public boolean reject(QueueDelivery delivery, String reason) {
    long delay = options.backoffMillis(Integer.MAX_VALUE);
    return ifActive(
        delivery,
        lease -> fail(lease, lease.attempt(), options.deadLetterChannel(), reason, delay, 0));
  }

  private boolean ifActive(QueueDelivery delivery, Consumer<ModelLease> action) {
    ModelLease lease = ModelLease.of(delivery);
    if (!lease.queue().equals(destination)) {
      throw new IllegalArgumentException("The delivery is not from " + destination);
    }
    synchronized (model.leases()) {
      boolean active = model.leases().isActive(lease);
      if (active) {
        action.accept(lease);
      }
      return active;
    }
  }

  private void fail(
      ModelLease lease,
      int attempts,
      Optional<String> channel,
      String reason,
      long delayMillis,
      int unfinishedRuns) {
    Position position = lease.position();
    lease.revoked = true;
    channel.ifPresent(this::declare);
    ModelTransaction transaction = new ModelTransaction(model);
    transaction.setRetry(position, delayMillis, unfinishedRuns);
    if (model.read(position).filter(message -> message.redeliveries() < attempts).isPresent()) {
      transaction.recordRedelivery(position);
    }
    String cut = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARACTERS));
    channel.ifPresent(name -> transaction.deadLetter(position, name, cut));
    commit(transaction, channel.isPresent() ? CommitDurability.SYNC : CommitDurability.BUFFERED);
    model.leases().delay(position, 0);
  }

  /** Waits through interrupts, which must not leave an attempt half recorded. */
  private static void commit(StoreTransaction transaction, CommitDurability durability) {
    transaction.commitAsync(durability).join();
  }

  private static Optional<String> channelAfter(int attempt, WorkQueueOptions options) {
    return options.deadLetterChannel().filter(channel -> attempt >= options.maxAttempts());
  }

  private static void requireNotNegative(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("The time must be 0 ms or more, not " + millis);
    }
  }
}
