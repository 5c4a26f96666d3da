package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.store.PlainText;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * The stored bytes of the destinations that share one limit, read from the store's counters. A send
 * reads the counters of its own destination and of the previous send's. The others are read at
 * intervals that grow with their number, so the average cost of a send does not. Thread-safe.
 */
final class QuotaAccount {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  /** Sends leave this multiple of a recount's duration until the next one. */
  private static final int RECOUNT_PAUSE_FACTOR = 50;

  /** One destination's part of the total. */
  final class Member {
    private final LongSupplier storedBytes;
    private long countedBytes;
    private volatile boolean removed;

    private Member(LongSupplier storedBytes) {
      this.storedBytes = storedBytes;
    }

    QuotaAccount account() {
      return QuotaAccount.this;
    }

    /** False once the destination is removed, which releases its blocked sends. */
    boolean isAtQuota() {
      count();
      Member previous = lastChecked;
      if (!equals(previous)) {
        lastChecked = this;
        if (previous != null) {
          previous.count(); // its send has been stored since
        }
      }
      recountIfDue();
      boolean reached = !removed && usedBytes.get() >= rule.limitBytes();
      if (reached) {
        updateWarning();
      }
      return reached;
    }

    void remove() {
      removed = true;
      members.remove(this);
      count();
    }

    private synchronized void count() {
      long bytes = removed ? 0 : storedBytes.getAsLong();
      long total = usedBytes.addAndGet(bytes - countedBytes);
      if (total >= rule.limitBytes() && total - (bytes - countedBytes) < rule.limitBytes()) {
        reachedAtNanos = System.nanoTime();
      }
      countedBytes = bytes;
    }
  }

  private final QuotaRule rule;
  private final String destinations;
  private final Set<Member> members = ConcurrentHashMap.newKeySet();
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicBoolean recounting = new AtomicBoolean();
  private volatile long recountAtNanos = System.nanoTime();
  private volatile long reachedAtNanos = System.nanoTime();
  private volatile Member lastChecked;
  private boolean warned;

  /** {@code destinations} is the name of one destination, or that of a shared rule. */
  QuotaAccount(QuotaRule rule, String destinations) {
    this.rule = rule;
    this.destinations = destinations;
  }

  Member add(LongSupplier storedBytes) {
    Member member = new Member(storedBytes);
    members.add(member);
    member.count();
    return member;
  }

  QuotaRule rule() {
    return rule;
  }

  String destinations() {
    return destinations;
  }

  /** The total as of the last count of each member. */
  long usedBytes() {
    return usedBytes.get();
  }

  /** The time since the total last rose to the limit. */
  long millisAtLimit() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - reachedAtNanos);
  }

  /** Reads every member's counter, and returns the total. */
  long recount() {
    long begin = System.nanoTime();
    members.forEach(Member::count);
    long end = System.nanoTime();
    recountAtNanos = end + RECOUNT_PAUSE_FACTOR * (end - begin);
    return usedBytes.get();
  }

  private void recountIfDue() {
    if (members.size() > 1
        && System.nanoTime() - recountAtNanos >= 0
        && recounting.compareAndSet(false, true)) {
      try {
        recount();
      } finally {
        recounting.set(false);
      }
    }
  }

  /** Recounts, and returns whether the limit is reached. */
  boolean review() {
    boolean reached = recount() >= rule.limitBytes();
    updateWarning();
    return reached;
  }

  /**
   * The warning is repeated only after the total has halved, because a slow consumer lets it cross
   * the limit with every message.
   */
  private synchronized void updateWarning() {
    long used = usedBytes.get();
    if (used <= rule.limitBytes() / 2) {
      warned = false;
    } else if (used >= rule.limitBytes() && !warned) {
      warned = true;
      LOG.warn(
          "{} has reached its store quota: {} of {} bytes are used. Its producers are blocked or"
              + " refused. Consume or purge its messages, or raise"
              + " the limit for {} in storeQuotas.",
          PlainText.of(destinations),
          used,
          rule.limitBytes(),
          rule.name());
    }
  }
}
