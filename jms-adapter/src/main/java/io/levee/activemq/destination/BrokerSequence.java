package io.levee.activemq.destination;

import static io.levee.activemq.schema.BrokerCollections.SEQUENCE;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreGate;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the broker's sequence numbers rising across restarts. When a consumer closes, the broker
 * compares them to tell delivered messages from those that were only prefetched. A message that it
 * mistakes for delivered too often goes to the dead-letter queue unseen.
 *
 * <p>A broker starts counting at the clock's microseconds, which needs no stored state. In case the
 * clock goes back, or the next leader's is behind, the store also records a limit that is above the
 * numbers of all its messages.
 */
public final class BrokerSequence {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);
  private static final Bytes LIMIT = Bytes.utf8("limit");

  /**
   * How many numbers one write reserves. The clock passes them in less time than a restart takes,
   * so the numbers also rise when the store is deleted.
   */
  private static final long RANGE = 50_000;

  /** The lower bound of {@link #fromClock}. A sequence that counts from zero never reaches it. */
  static final long LOWEST_START = 1_000_000_000_000_000L;

  private final StoreGate gate;
  private volatile long start;
  private volatile long limit = Long.MAX_VALUE; // nothing is reserved before the start
  private boolean warned;

  BrokerSequence(StoreGate gate) {
    this.gate = gate;
  }

  /** Returns the broker's first sequence number, unless the store has a higher limit. */
  public static long fromClock() {
    return Math.max(LOWEST_START, TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
  }

  /** Chooses the broker's start, and reserves the numbers after it. */
  public synchronized void start() throws IOException {
    limit = 0;
    attempt(store -> limit = readLimit(store));
    start = Math.max(limit, fromClock());
    reserve(start);
  }

  /** A number that no earlier run of the broker has exceeded. */
  public long startValue() {
    return start;
  }

  /** Called before a message is stored, so that the limit precedes it in the commit log. */
  public void cover(MessageId id) throws IOException {
    if (id.getBrokerSequenceId() > limit) {
      reserve(id.getBrokerSequenceId());
    }
  }

  private synchronized void reserve(long number) throws IOException {
    if (number >= limit) {
      attempt(store -> {
        writeLimit(store, number + RANGE);
        limit = number + RANGE;
      });
    }
  }

  /**
   * Runs {@code step} and only logs a non-fatal failure: a broker must be able to start, and to
   * move dead letters, on a full disk or a damaged store.
   */
  private void attempt(Consumer<MessageStore> step) throws IOException {
    gate.run(store -> {
      try {
        step.accept(store);
      } catch (StoreException e) {
        if (e.category() == Category.FATAL) {
          throw e;
        }
        if (!warned) {
          warned = true;
          LOG.warn(
              "Cannot keep the limit of the broker's sequence numbers. Until that works, do not set the clock back: {}",
              e.getMessage());
        }
      }
    });
  }

  private static long readLimit(MessageStore store) {
    return store
        .collections()
        .find(SEQUENCE)
        .flatMap(found -> store.collections().get(SEQUENCE, LIMIT))
        .map(value -> Long.parseLong(value.toUtf8()))
        .orElse(0L);
  }

  private static void writeLimit(MessageStore store, long limit) {
    if (store.collections().find(SEQUENCE).isEmpty()) {
      store.collections().declare(SEQUENCE);
    }
    StoreTransaction transaction = store.begin();
    transaction.useReserve();
    transaction.put(SEQUENCE, LIMIT, Bytes.utf8(Long.toString(limit)));
    transaction.commit(CommitDurability.BUFFERED);
  }
}
