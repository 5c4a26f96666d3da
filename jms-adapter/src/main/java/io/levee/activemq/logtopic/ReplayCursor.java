package io.levee.activemq.logtopic;

import io.levee.store.topic.Seek;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.apache.activemq.command.ActiveMQDestination;

/**
 * How far a consumer has come in one topic: everything up to there it has acknowledged, or did not
 * want. That is stored as it moves, so that it is there when a broker dies: a client that comes
 * back by itself asks as it did at first, and goes on here.
 */
final class ReplayCursor {

  private static final long UNKNOWN = -1;

  private final StoredTopicLog log;
  private final ActiveMQDestination topic;
  private final String consumer;
  private final Seek start;
  private final NavigableSet<Long> unacknowledged = new TreeSet<>();
  private long passed;
  private long known;
  private boolean stored;
  private boolean forgotten;

  /** The cursor of {@code consumer}, which asks to begin at {@code asked}. */
  ReplayCursor(StoredTopicLog log, ActiveMQDestination topic, String consumer, Seek asked)
      throws IOException {
    this.log = log;
    this.topic = topic;
    this.consumer = consumer;
    this.start = begin(asked);
    this.known = start.from() == Seek.From.POSITION ? start.offset() : UNKNOWN;
    this.passed = known;
  }

  /** The end is where it is now: not where it is when the replay comes to it, or is asked again. */
  private Seek begin(Seek asked) throws IOException {
    var before = log.savedPosition(topic, consumer);
    stored = before.isPresent();
    if (stored) {
      return Seek.after(before.getAsLong());
    }
    if (asked.from() != Seek.From.END) {
      return asked;
    }
    Seek end = log.read(topic, asked, 1).next();
    keep(end.offset());
    return end;
  }

  private void keep(long position) throws IOException {
    log.savePosition(topic, consumer, position);
    stored = true;
  }

  ActiveMQDestination topic() {
    return topic;
  }

  /** Behind what the replay has come to. */
  synchronized Seek next() {
    return passed == UNKNOWN ? start : Seek.after(passed);
  }

  /** Notes that the replay has come to a message, and whether the consumer is given it. */
  synchronized void come(long position, boolean given) {
    known = known == UNKNOWN ? position - 1 : known;
    passed = position;
    if (given) {
      unacknowledged.add(position);
    }
  }

  /** Notes that the consumer has acknowledged a message. */
  synchronized void take(long position) {
    unacknowledged.remove(position);
  }

  /** Stores it, if it has moved. */
  synchronized void store() throws IOException {
    long now = unacknowledged.isEmpty() ? passed : unacknowledged.first() - 1;
    if (now > known && !forgotten) {
      keep(now);
      known = now;
    }
  }

  /** For good: a replay that is just ending stores it no more. */
  synchronized void forget() throws IOException {
    if (stored && !forgotten) {
      log.forgetPosition(topic, consumer);
    }
    forgotten = true;
  }
}
