package io.levee.perf.peer;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Appended;
import io.levee.store.topic.Topic;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Fills and drains one queue as fast as possible, with several buffered transactions in flight. It
 * prepares a state, and is not measured.
 */
public final class Load {

  private static final int ON_THEIR_WAY = 32;
  private static final int PENDING_APPENDS = 64;

  private final MessageStore store;
  private final Destination queue;
  private final int destinationId;
  private final Payload payload;
  private final Bytes producer = Bytes.utf8(Payload.producerName(0));
  private final Queue<CompletableFuture<Receipt>> onTheirWay = new ArrayDeque<>();
  private StoreTransaction transaction;
  private final int perTransaction;
  private long lastSequence;

  /** Needs exclusive use of the queue, and declares it if necessary. */
  public Load(MessageStore store, Destination queue, Payload payload, int perTransaction) {
    this.store = store;
    this.queue = queue;
    this.payload = payload;
    this.perTransaction = perTransaction;
    var declared = store.declare(queue);
    destinationId = declared.id();
    lastSequence = declared.lastSequence();
    transaction = store.begin();
  }

  /** Sends one message and returns its future sequence number, as this is the only sender. */
  public long send() {
    lastSequence++;
    transaction.enqueue(queue, payload.message(producer, lastSequence));
    commitIfFull();
    return lastSequence;
  }

  public void acknowledge(long sequence) {
    transaction.acknowledge(new Position(destinationId, 0, sequence));
    commitIfFull();
  }

  private void commitIfFull() {
    if (transaction.size() >= perTransaction) {
      commit();
    }
  }

  private void commit() {
    onTheirWay.add(transaction.commitAsync(CommitDurability.BUFFERED));
    transaction = store.begin();
    if (onTheirWay.size() > ON_THEIR_WAY) {
      onTheirWay.remove().join();
    }
  }

  /** Waits until everything is stored. */
  public void settle() {
    commit();
    onTheirWay.forEach(CompletableFuture::join);
    onTheirWay.clear();
  }

  /** Sends {@code count} messages and waits. */
  public static void fill(MessageStore store, Destination queue, Payload payload, long count) {
    Load load = new Load(store, queue, payload, 50);
    for (long i = 0; i < count; i++) {
      load.send();
    }
    load.settle();
  }

  /** Appends {@code count} messages, numbered from {@code first}, to a log topic and waits. */
  public static void append(Topic topic, Payload payload, int perCommit, long first, long count) {
    Queue<CompletableFuture<Appended>> pending = new ArrayDeque<>();
    for (long done = 0; done < count; done += perCommit) {
      int size = (int) Math.min(count - done, perCommit);
      pending.add(
          topic.appendAsync(payload.topicMessages(first + done, size), CommitDurability.BUFFERED));
      if (pending.size() > PENDING_APPENDS) {
        pending.remove().join();
      }
    }
    pending.forEach(CompletableFuture::join);
  }
}
