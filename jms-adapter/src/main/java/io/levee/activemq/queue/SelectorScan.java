package io.levee.activemq.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;

/**
 * The progress of all consumers that accept the same messages. It outlives them, so a consumer that
 * reconnects does not read the backlog again.
 */
final class SelectorScan {

  /**
   * @param selector null for none
   * @param consumer null unless more than the selector decides what it accepts
   */
  record Key(String selector, ConsumerId consumer) {

    static final Key ANY = new Key(null, null);

    static Key of(Subscription consumer) {
      ConsumerInfo info = consumer.getConsumerInfo();
      boolean own =
          info.isNoLocal()
              || Lookahead.isBridge(consumer)
              || consumer.getContext().getMessageAuthorizationPolicy() != null;
      return new Key(info.getSelector(), own ? info.getConsumerId() : null);
    }
  }

  private static final Pattern BODY_SELECTOR = Pattern.compile("(?i)XPATH|XQUERY");

  /** A selection without deferred groups takes about as much heap as this many groups. */
  private static final int BASE_WEIGHT = 16;

  private static final long RESTART_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Map<Integer, ScanProgress> byPriority = new HashMap<>();
  private long startNanos = System.nanoTime() - RESTART_NANOS;

  /** Whether an XPath expression may look at a message's body. */
  final boolean selectsBodies;

  SelectorScan(Key key) {
    selectsBodies = key.selector() != null && BODY_SELECTOR.matcher(key.selector()).find();
  }

  /** With {@code finding}, a new progress starts without waiting for a sweep. */
  ScanProgress at(int priority, boolean finding) {
    return byPriority.computeIfAbsent(priority, _ -> new ScanProgress(finding));
  }

  /** Starts at the head of the queue again, unless it has just done that. */
  boolean restartIfOld() {
    boolean old = System.nanoTime() - startNanos >= RESTART_NANOS;
    if (old) {
      startNanos = System.nanoTime();
      byPriority.clear();
    }
    return old;
  }

  void rewind(long sequence) {
    byPriority.values().forEach(each -> each.rewind(sequence));
  }

  boolean defers(String group) {
    return byPriority.values().stream().anyMatch(each -> each.defers(group));
  }

  boolean defersGroups() {
    return weight() > BASE_WEIGHT;
  }

  int weight() {
    return BASE_WEIGHT + byPriority.values().stream().mapToInt(ScanProgress::deferredGroups).sum();
  }
}
