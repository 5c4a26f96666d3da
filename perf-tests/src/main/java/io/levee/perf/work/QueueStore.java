package io.levee.perf.work;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * An open store with default options, and the queue operations that each {@link EmbeddedWork} uses.
 */
final class QueueStore implements AutoCloseable {

  private static final int DRAIN_PAGE = 200;
  private static final int BULK_TRANSACTION = 1_000;

  private final MessageStore store;
  private final Bodies bodies;
  private final AtomicLong numbers = new AtomicLong();

  QueueStore(Path directory, Bodies bodies) {
    this.store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT);
    this.bodies = bodies;
  }

  static Destination queue(int index) {
    return Destination.queue("queue-" + index);
  }

  MessageStore store() {
    return store;
  }

  /** A source of messages with consecutive identities, for one thread. */
  Supplier<Message> producer(int thread) {
    // The commit number keeps identities distinct from those sent earlier to the same store.
    Bytes name =
        Bytes.utf8(
            "ID:levee-perf-40000-1700000000000-" + store.status().commitNumber() + ":" + thread);
    AtomicLong sequence = new AtomicLong();
    return () ->
        bodies
            .message(numbers.getAndIncrement())
            .withIdentity(new MessageIdentity(name, sequence.incrementAndGet()));
  }

  /** An uncommitted transaction that sends {@code count} messages. */
  StoreTransaction send(Destination queue, Supplier<Message> producer, long count) {
    StoreTransaction transaction = store.begin();
    for (long i = 0; i < count; i++) {
      transaction.enqueue(queue, producer.get());
    }
    return transaction;
  }

  /** Adds a backlog quickly, in large buffered transactions. */
  void load(Destination queue, long messages) {
    store.declare(queue);
    Supplier<Message> producer = producer(0);
    for (long left = messages; left > 0; left -= BULK_TRANSACTION) {
      send(queue, producer, Math.min(left, BULK_TRANSACTION)).commit(CommitDurability.BUFFERED);
    }
    store.flush();
  }

  /** Reads and verifies exactly {@code count} messages. */
  List<StoredMessage> read(Destination queue, long after, int count) {
    List<StoredMessage> page = store.browse(queue, PageRequest.after(after, count)).items();
    if (page.size() != count || page.get(count - 1).position().sequence() != after + count) {
      throw new IllegalStateException(
          "Messages are missing from " + queue + " after sequence " + after);
    }
    page.forEach(message -> bodies.verify(store, message));
    return page;
  }

  /** Reads {@code count} messages and acknowledges all but the survivors in one synced commit. */
  void consume(Destination queue, long after, int count, LongPredicate survives) {
    StoreTransaction transaction = store.begin();
    for (StoredMessage message : read(queue, after, count)) {
      if (!survives.test(message.position().sequence())) {
        transaction.acknowledge(message.position());
      }
    }
    transaction.commit();
  }

  /** Consumes the queue a page at a time and returns the number of messages read. */
  long drain(Destination queue, LongPredicate survives) {
    DestinationInfo info = store.find(queue).orElseThrow();
    long last = info.lastSequence();
    for (long after = last - info.messageCount(); after < last; after += DRAIN_PAGE) {
      consume(queue, after, (int) Math.min(DRAIN_PAGE, last - after), survives);
    }
    return info.messageCount();
  }

  /** Fails unless the queues together hold exactly this many messages. */
  void expectWaiting(long expected) {
    long waiting = store.destinations().stream().mapToLong(DestinationInfo::messageCount).sum();
    if (waiting != expected) {
      throw new IllegalStateException(
          "The store holds " + waiting + " messages, expected " + expected);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
