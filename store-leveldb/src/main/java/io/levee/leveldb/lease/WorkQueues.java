package io.levee.leveldb.lease;

import io.levee.leveldb.change.Intent;
import io.levee.leveldb.commit.StoreGateway;
import io.levee.leveldb.key.DelayedEntryKeys;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.read.MessageReader;
import io.levee.leveldb.visible.QueueObserver;
import io.levee.leveldb.visible.Visible;
import io.levee.leveldb.visible.Visible.DestinationView;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.worker.LeaseTiming;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates work queues, and passes the writer's changes to their lease tables. It starts listening
 * with the first receive, so a store without work queues does not pay for them. Thread-safe.
 */
public final class WorkQueues implements QueueObserver {

  private final StoreGateway gateway;
  private final Visible visible;
  private final MessageReader messages;
  private final InstantSource clock;
  private final LeaseTiming timing;
  private final boolean readOnly;
  private final Map<Integer, LeaseTable> tables = new ConcurrentHashMap<>();
  private final CrashIsolation isolation;

  public WorkQueues(
      StoreGateway gateway,
      Visible visible,
      MessageReader messages,
      InstantSource clock,
      LeaseTiming timing,
      CrashIsolation isolation,
      boolean readOnly) {
    this.gateway = gateway;
    this.visible = visible;
    this.messages = messages;
    this.clock = clock;
    this.timing = timing;
    this.readOnly = readOnly;
    this.isolation = isolation;
  }

  /** Implements {@link MessageStore#workQueue} for {@code store}. */
  public WorkQueue open(MessageStore store, Destination queue, WorkQueueOptions options) {
    Objects.requireNonNull(options, "options");
    gateway.requireOpen();
    if (queue.kind() != Destination.Kind.QUEUE) {
      throw new StoreException(
          Code.WRONG_KIND,
          ("Cannot receive from %s: it is not a queue. Read a JMS topic with subscriptions(), and"
                  + " a dead-letter channel with deadLetters().")
              .formatted(queue));
    }
    if (readOnly) {
      throw new StoreException(
          Code.READ_ONLY,
          "Cannot receive from %s: the store is open read-only. Use browse(), or reopen it."
              .formatted(queue));
    }
    visible.require(queue);
    options.deadLetterChannel().ifPresent(this::declareChannel);
    return new StoredWorkQueue(store, gateway, this, queue, options, timing);
  }

  CrashIsolation isolation() {
    return isolation;
  }

  void declareChannel(String name) {
    Destination channel = Destination.deadLetterChannel(name);
    if (visible.find(channel).isEmpty()) {
      gateway.executeThroughInterrupts(
          List.of(new Intent.Declare(channel, DestinationOptions.DEFAULT, true)),
          CommitDurability.SYNC);
    }
  }

  LeaseTable tableOf(Destination queue) {
    gateway.requireOpen();
    DestinationView view = visible.require(queue);
    return tables.computeIfAbsent(view.id(), id -> newTable(view));
  }

  private LeaseTable newTable(DestinationView queue) {
    visible.listen(this);
    return new LeaseTable(queue, gateway, visible, messages, clock, timing);
  }

  @Override
  public void destinationChanged(DestinationView view) {
    LeaseTable table = tables.get(view.id());
    if (table != null) {
      table.queueChanged(view);
      if (view.counters().removed()) {
        tables.remove(view.id());
        table.wakeAll();
      }
    }
  }

  @Override
  public void holdReleased(Position position) {
    LeaseTable table = tables.get(position.destinationId());
    if (table != null) {
      table.holdReleased(position);
    }
  }

  @Override
  public void beforeVisible(byte[] key, boolean deleted) {
    endWait(key, deleted);
  }

  private void endWait(byte[] key, boolean deleted) {
    if (key[0] == KeyFamily.DELAYED_ENTRY.tag()) {
      LeaseTable table = deleted ? tables.get(Keys.idOf(key)) : null;
      if (table != null) {
        DelayedEntryKeys.retryOf(key).ifPresent(table::waitEnded);
      }
    }
  }

  @Override
  public void keyWritten(byte[] key, boolean deleted) {
    endWait(key, deleted); // again, in case a receiver skipped it on the older view
    boolean entry = key[0] == KeyFamily.ENTRY.tag();
    if ((!entry && key[0] != KeyFamily.REDELIVERY.tag()) || Keys.sequenceOf(key) == Keys.FENCE) {
      return;
    }
    Position position = Keys.positionOf(key);
    LeaseTable table = tables.get(position.destinationId());
    if (table != null) {
      table.messageChanged(position, entry && deleted);
    }
  }

  @Override
  public void storeStopped() {
    tables.values().forEach(LeaseTable::wakeAll);
  }
}
