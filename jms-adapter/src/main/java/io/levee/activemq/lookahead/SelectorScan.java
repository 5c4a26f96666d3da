package io.levee.activemq.lookahead;

import io.levee.activemq.host.CursorMembers;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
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
    static Key of(Subscription consumer) {
      ConsumerInfo info = consumer.getConsumerInfo();
      boolean own =
          info.isNoLocal() || consumer.getContext().getMessageAuthorizationPolicy() != null;
      return new Key(info.getSelector(), own ? info.getConsumerId() : null);
    }
  }

  private static final Pattern BODY_SELECTOR = Pattern.compile("(?i)XPATH|XQUERY");

  /** A selection without deferred groups takes about as much heap as this many groups. */
  private static final int BASE_WEIGHT = 16;

  private final Map<Integer, ScanProgress> byPriority = new HashMap<>();
  private Set<String> inPage = Set.of();
  private long pageVersion = -1;

  /** Whether an XPath expression may look at a message's body. */
  final boolean selectsBodies;

  SelectorScan(Key key) {
    selectsBodies = key.selector() != null && BODY_SELECTOR.matcher(key.selector()).find();
  }

  /**
   * The groups of the page's matches, with null for a match that any consumer can take. The caller
   * holds the dispatch lock.
   */
  Set<String> groupsIn(Queue queue, Subscription sample) {
    QueuePage page = (QueuePage) CursorMembers.undispatched(queue);
    if (pageVersion != page.version()) {
      inPage = new HashSet<>();
      pageVersion = page.version();
      for (MessageReference each : page) {
        if (!each.isDropped()) {
          addIfMatch((QueueMessageReference) each, queue, sample);
        }
      }
    }
    return inPage;
  }

  private void addIfMatch(QueueMessageReference message, Queue queue, Subscription sample) {
    try {
      if (!sample.matches(message, Demand.context(queue, message))) {
        return;
      }
      if (message.isAcked()) {
        pageVersion = -1; // a rollback revives it without changing the page
      } else { // the first message of a group gets a new owner
        inPage.add(message.getGroupSequence() == 1 ? null : message.getGroupID());
      }
    } catch (IOException malformed) {
      inPage.add(null); // the queue's dispatch fails in the same way, and reports it
    }
  }

  ScanProgress at(int priority) {
    return byPriority.computeIfAbsent(priority, _ -> new ScanProgress());
  }

  int weight() {
    return BASE_WEIGHT
        + inPage.size()
        + byPriority.values().stream().mapToInt(ScanProgress::deferredGroups).sum();
  }
}
