package io.levee.faults.store.child;

import io.levee.faults.system.Fingerprint;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.Receipt;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One thread of the workload. It touches only its own messages and collection items, so the oracle
 * can treat its transactions as a sequence of which a prefix survives.
 */
final class QueueWriter {

  private static final String COLLECTION = "items";
  private static final int QUEUES = 3;
  private static final int ITEM_KEYS = 6;
  private static final int RECENT_MESSAGES = 6;
  private static final int BUFFERED_PERCENT = 40;
  private static final long RETRY_PAUSE_NANOS = 3_000_000;

  private record Pending(String name, Position position) {}

  private final MessageStore store;
  private final String id;
  private final int stragglerPercent;
  private final SplittableRandom random;
  private final Deque<Pending> recent = new ArrayDeque<>();
  private final List<Pending> stragglers = new ArrayList<>();
  private boolean rejected;

  /** Takes over this writer's share of the {@code stored} messages as stragglers. */
  QueueWriter(MessageStore store, int number, Workload workload, Map<String, Position> stored) {
    this.store = store;
    this.id = "w" + number;
    this.stragglerPercent = workload.stragglerPercent();
    this.random = new SplittableRandom(workload.seed() + number);
    stored.forEach(
        (name, position) -> {
          if (name.contains("/" + id + ".")) {
            stragglers.add(new Pending(name, position));
          }
        });
  }

  static void declare(MessageStore store) {
    for (int queue = 0; queue < QUEUES; queue++) {
      store.declare(Destination.queue("q" + queue));
    }
    store.collections().declare(COLLECTION);
  }

  /** Commits one transaction, synced or buffered. Returns false if the store has failed. */
  boolean commitNext() {
    return commitNext(
        random.nextInt(100) < BUFFERED_PERCENT ? CommitDurability.BUFFERED : CommitDurability.SYNC);
  }

  boolean commitNext(CommitDurability durability) {
    long start = System.nanoTime();
    try {
      commit(durability, start);
      rejected = false;
      return true;
    } catch (StoreException e) {
      rejected = e.category() == StoreException.Category.RETRY;
      ChildOutput.print(rejected ? Event.Type.REJECTED : Event.Type.FAILED, since(start) + " " + e);
      if (rejected) {
        LockSupport.parkNanos(RETRY_PAUSE_NANOS);
      }
      return rejected;
    }
  }

  private void commit(CommitDurability durability, long start) {
    StoreTransaction transaction = store.begin();
    StringBuilder changes = new StringBuilder(id + " " + durability);
    // A full disk still accepts transactions that only consume.
    boolean drain = rejected && !recent.isEmpty();
    List<String> sent = drain ? List.of() : send(transaction, changes);
    if (!drain) {
      overwriteItems(transaction, changes);
    }
    List<Pending> consumed = chooseConsumed(drain);
    for (Pending message : consumed) {
      transaction.consume(message.position());
      changes.append(' ').append(message.name()).append('=');
    }

    ChildOutput.print(Event.Type.BEGIN, changes.toString());
    Receipt receipt = transaction.commit(durability);
    ChildOutput.print(Event.Type.CONFIRMED, since(start));

    recent.removeAll(consumed);
    stragglers.removeAll(consumed);
    for (int i = 0; i < sent.size(); i++) {
      Pending message =
          new Pending(sent.get(i), receipt.outcomes().get(i).position().orElseThrow());
      if (random.nextInt(100) < stragglerPercent) {
        stragglers.add(message);
      } else {
        recent.add(message);
      }
    }
  }

  private List<String> send(StoreTransaction transaction, StringBuilder changes) {
    List<String> names = new ArrayList<>();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      String queue = "q" + random.nextInt(QUEUES);
      String header = id + "." + Long.toHexString(random.nextLong());
      byte[] body = randomBytes(bodySize());
      transaction.enqueue(
          Destination.queue(queue), Message.of(Bytes.utf8(header), Bytes.wrap(body)));
      String name = queue + "/" + header;
      names.add(name);
      changes.append(' ').append(name).append('=').append(Fingerprint.of(body));
    }
    return names;
  }

  private void overwriteItems(StoreTransaction transaction, StringBuilder changes) {
    // This item makes the state after each transaction unique, even if its messages are consumed.
    put(transaction, changes, id + ".0", randomBytes(16));
    if (random.nextInt(4) == 0) {
      String key = id + "." + random.nextInt(1, ITEM_KEYS);
      put(transaction, changes, key, randomBytes(random.nextInt(50, 1_000)));
    }
  }

  private static void put(
      StoreTransaction transaction, StringBuilder changes, String key, byte[] value) {
    transaction.put(COLLECTION, Bytes.utf8(key), Bytes.wrap(value));
    changes.append(' ').append(COLLECTION + "/" + key).append('=').append(Fingerprint.of(value));
  }

  private List<Pending> chooseConsumed(boolean drain) {
    int count = drain ? 1 : Math.max(0, recent.size() - RECENT_MESSAGES);
    List<Pending> consumed = new ArrayList<>(recent.stream().limit(count).toList());
    // The chance grows with their number, which bounds the size of the store.
    if (random.nextInt(200) < stragglers.size()) {
      consumed.add(stragglers.get(random.nextInt(stragglers.size())));
    }
    return consumed;
  }

  /** Sizes on both sides of the limits for values in the index, inline bodies and value files. */
  private int bodySize() {
    int percentile = random.nextInt(100);
    if (percentile < 50) {
      return random.nextInt(50, 256);
    }
    if (percentile < 87) {
      return random.nextInt(256, 4 << 10);
    }
    return percentile < 97
        ? random.nextInt(4 << 10, 16 << 10)
        : random.nextInt(64 << 10, 100 << 10);
  }

  private byte[] randomBytes(int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    if (random.nextInt(4) == 0) {
      Arrays.fill(bytes, size / 2, size, (byte) 'x'); // so that some table blocks are compressed
    }
    return bytes;
  }

  private String since(long start) {
    return id + " " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
  }
}
