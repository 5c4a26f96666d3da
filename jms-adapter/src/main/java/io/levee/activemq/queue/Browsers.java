package io.levee.activemq.queue;

import io.levee.activemq.access.PlainLogger;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueBrowserSubscription;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;

/** The browsers of a queue. They take no part in its dispatch, and nothing is paged in for them. */
final class Browsers {

  private static final Logger LOG = PlainLogger.of(Browsers.class);

  private final LeveeQueue queue;
  private final Map<Subscription, Browse.Feed> feeds = new ConcurrentHashMap<>();

  Browsers(LeveeQueue queue) {
    this.queue = queue;
  }

  /** Returns false if it is no browser. A bridge is none, because its acknowledgements remove. */
  boolean add(ConnectionContext context, Subscription consumer) throws Exception {
    if (!(consumer instanceof QueueBrowserSubscription browser)
        || browser.getConsumerInfo().isNetworkSubscription()) {
      return false;
    }
    BrowseScan scan = new BrowseScan(queue); // first, so that its failure leaves no task
    feeds.put(browser, Browse.of(browser).add(context, queue, scan));
    queue.getDestinationStatistics().getConsumers().increment();
    return true;
  }

  /** Returns false if {@link #add} has not taken it. */
  boolean remove(ConnectionContext context, Subscription consumer) throws Exception {
    Browse.Feed feed = feeds.remove(consumer);
    if (feed != null) {
      queue.getDestinationStatistics().getConsumers().decrement();
      feed.remove(context);
    }
    return feed != null;
  }

  List<Subscription> all() {
    return List.copyOf(feeds.keySet());
  }

  /** Adds the first {@code max} messages to {@code result}, for JMX. */
  void browse(List<Message> result, int max) {
    try {
      BrowseScan scan = new BrowseScan(queue);
      long bytes = 0;
      for (Message message = scan.next(); message != null; message = scan.next()) {
        if (result.size() >= max || bytes > scan.maxBytes) {
          if (result.size() < max || max == BaseDestination.MAX_BROWSE_PAGE_SIZE) {
            warnOfCut(queue, result.size());
          }
          break;
        }
        result.add(message);
        bytes += message.getSize();
      }
      if (scan.metExpired) { // ActiveMQ's own browse expires what it meets
        queue.doBrowse(new InsertionCountList<>(), max);
      }
    } catch (IOException e) {
      throw new IllegalStateException(failure(queue, result.size(), e));
    }
  }

  static void warnOfCut(Queue queue, long shown) {
    LOG.warn(
        "A browse of {} through JMX or the web console shows only the first {} messages, because it keeps them all in the heap. Use a QueueBrowser over tcp://, or 'levee browse', to see the rest.",
        queue.getActiveMQDestination(),
        shown);
  }

  /** Logs a failure, and returns it as text, because the client may lack the cause's class. */
  static String failure(Queue queue, long shown, Exception cause) {
    String text =
        "A browse of %s has failed after %d messages, and is incomplete: %s"
            .formatted(queue.getActiveMQDestination(), shown, cause.getMessage());
    LOG.warn("{}", text, cause);
    return text;
  }
}
