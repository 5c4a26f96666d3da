package io.levee.activemq.limit;

import io.levee.activemq.access.Request;
import io.levee.store.Destination;
import io.levee.store.StoredMessage;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The destinations that share a limit which drops their oldest messages. One thread drops them
 * after the sends. A sender that gets far ahead of it waits for it, which bounds the excess.
 * Thread-safe.
 */
public final class QuotaCap {

  /** A number of messages, and their bytes. */
  public record Size(long messages, long bytes) {
    public static final Size NONE = new Size(0, 0);

    public static Size of(StoredMessage message) {
      return new Size(1, message.countedBytes());
    }

    public Size plus(Size other) {
      return new Size(messages + other.messages, bytes + other.bytes);
    }

    public Size minus(Size other) {
      return new Size(Math.max(0, messages - other.messages), Math.max(0, bytes - other.bytes));
    }

    public boolean reaches(Size other) {
      return messages >= other.messages || bytes >= other.bytes;
    }
  }

  /** The most that is dropped in one commit, and how far senders may get ahead. */
  public static final Size BATCH = new Size(1_000, 4 << 20);

  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The caps that may apply to a send, and those which it has found behind. */
  private record Sender(Map<Destination, QuotaCap> caps, Set<QuotaCap> behind) {}

  private static final ScopedValue<Sender> SENDER = ScopedValue.newInstance();

  private final QuotaRule rule;
  private final String destinations;
  private final Semaphore wakeUps;
  private final LongAdder droppedByRule;
  private final LongAdder dropped = new LongAdder();
  private final Set<Destination> members = ConcurrentHashMap.newKeySet();
  private volatile long usedBytes;
  private Size lead = Size.NONE;

  QuotaCap(QuotaRule rule, String destinations, Semaphore wakeUps, LongAdder droppedByRule) {
    this.rule = rule;
    this.destinations = destinations;
    this.wakeUps = wakeUps;
    this.droppedByRule = droppedByRule;
  }

  /**
   * Runs {@code send}, and counts the copies that it stores under {@code caps}.
   *
   * @param mayWait whether the caller holds no lock that dropping needs
   */
  static void pace(Map<Destination, QuotaCap> caps, boolean mayWait, Request send)
      throws Exception {
    if (caps.isEmpty() || SENDER.isBound()) {
      send.run();
      return;
    }
    Sender sender = new Sender(caps, new HashSet<>());
    send.runWith(SENDER, sender);
    long deadline = System.nanoTime() + MAX_WAIT_NANOS;
    if (mayWait) {
      sender.behind.forEach(cap -> cap.awaitDrops(deadline));
    }
  }

  /** Call for each message that a destination is about to store. */
  public static void countSend(Destination destination, int bytes) {
    QuotaCap cap = SENDER.isBound() ? SENDER.get().caps.get(destination) : null;
    if (cap != null && cap.addLead(new Size(1, bytes))) {
      SENDER.get().behind.add(cap);
      cap.wakeUps.release();
    }
  }

  private synchronized boolean addLead(Size sent) {
    lead = lead.plus(sent);
    return lead.reaches(BATCH);
  }

  /** What was sent, and not yet made up for by {@link #advance}. */
  public synchronized Size lead() {
    return lead;
  }

  private synchronized void awaitDrops(long deadlineNanos) {
    try {
      while (lead.reaches(BATCH) && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the message is sent, so the send must not fail
    }
    if (lead.reaches(BATCH)) {
      advance(lead); // or each further send would wait as long
    }
  }

  /** Lets the senders go on by {@code covered}, for which there is room now or nothing to drop. */
  public synchronized void advance(Size covered) {
    lead = lead.minus(covered);
    notifyAll();
  }

  public void countDropped(long messages) {
    dropped.add(messages);
    droppedByRule.add(messages);
  }

  /** Records the size of the largest backlog. */
  public void setUsedBytes(long bytes) {
    usedBytes = bytes;
  }

  public QuotaRule rule() {
    return rule;
  }

  public Set<Destination> members() {
    return members;
  }

  public StoreQuotas.Use use() {
    return new StoreQuotas.Use(rule, destinations, usedBytes, dropped.sum());
  }
}
