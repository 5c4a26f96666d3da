package io.levee.activemq.queue;

import io.levee.activemq.limit.Protocols;
import jakarta.jms.JMSException;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueBrowserSubscription;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.VMPendingMessageCursor;
import org.apache.activemq.broker.region.policy.DeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.MessageEvaluationContext;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.apache.activemq.thread.TaskRunner;

/**
 * Sends one browser the messages of its queues, one queue after another. It works on a task of its
 * own, and reads only while the browser has room.
 */
final class Browse {

  /** The most that waits for the browser's connection, plus one message. */
  private static final long UNSENT_BYTES = 128 << 10;

  /** The prefetch of a client that shares the broker's heap. */
  private static final long LOCAL_PREFETCH_BYTES = 1 << 20;

  /** The web console builds its whole page in the heap. */
  private static final long CONSOLE_ROW_BYTES = 8 << 10;

  private static final String CONSOLE = "org/apache/activemq/web/QueueBrowseQuery.class";

  private final QueueBrowserSubscription browser;
  private final Deque<Feed> unfinished = new ConcurrentLinkedDeque<>();
  private final TaskRunner task;
  private final boolean forConsole;
  private long shownBytes;
  private volatile Thread puller;
  private volatile int pulled;

  private Browse(QueueBrowserSubscription browser) {
    this.browser = browser;
    ConnectionContext client = browser.getContext();
    BrokerService broker = client.getBroker().getBrokerService();
    PolicyMap policies = broker.getDestinationPolicy();
    PolicyEntry policy =
        policies == null ? null : policies.getEntryFor(browser.getActiveMQDestination());
    // Every policyEntry has this limit, and does not record whether somebody set it.
    if (policy != null && policy.getMaxBrowsePageSize() == BaseDestination.MAX_BROWSE_PAGE_SIZE) {
      browser.setMaxMessages(0);
    }
    // The console's connection has no mark of its own.
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    forConsole =
        !Protocols.isRemote(client)
            && (BrokerService.class.getResource("/" + CONSOLE) != null
                || (loader != null && loader.getResource(CONSOLE) != null));
    task = broker.getTaskRunnerFactory().createTaskRunner(this::step, "Levee browse");
    browser.setPending(new Pending());
  }

  static Browse of(QueueBrowserSubscription browser) {
    for (Destination each : browser.getDestinations()) {
      if (each instanceof Feed feed) {
        return feed.owner();
      }
    }
    return new Browse(browser);
  }

  Feed add(ConnectionContext context, Queue queue, BrowseScan scan) throws Exception {
    ConsumerInfo info = browser.getConsumerInfo();
    if (sharesObjectsWithClient() && browser.getEnqueueCounter() == 0) {
      long fit = Math.max(1, LOCAL_PREFETCH_BYTES / Math.max(1, scan.largeBytes));
      info.setPrefetchSize((int) Math.min(info.getPrefetchSize(), fit));
    }
    Feed feed = new Feed(queue, scan);
    browser.add(context, feed);
    browser.incrementQueueRef();
    unfinished.add(feed);
    feed.wakeup();
    return feed;
  }

  /** Only such a client learns of a lower prefetch. Another could wait to acknowledge a batch. */
  @SuppressWarnings("ReferenceEquality")
  private boolean sharesObjectsWithClient() {
    return !Protocols.isRemote(browser.getContext())
        && browser.getContext().getConnectionId() != null
        && browser.getContext().getConnectionId().getValue()
            == browser.getConsumerInfo().getConsumerId().getConnectionId();
  }

  /** Handles one message, and returns whether to go on. */
  private boolean step() {
    Feed feed = unfinished.peek();
    if (feed == null
        || browser.countBeforeFull() <= browser.getPendingQueueSize()
        || feed.unsentBytes.get() > UNSENT_BYTES) {
      return false;
    }
    try {
      if (feed.sendNext()) {
        return true;
      }
    } catch (Exception e) {
      String failure = Browsers.failure(feed.queue, browser.getEnqueueCounter(), e);
      browser.getContext().getConnection().serviceException(new JMSException(failure));
    }
    feed.finish();
    return true;
  }

  /**
   * Keeps a pull open until it is served. ActiveMQ answers it at once with an empty message, which
   * a client takes for the end of the browse.
   */
  private final class Pending extends VMPendingMessageCursor {

    Pending() {
      super(false);
    }

    @Override
    public boolean addMessageLast(MessageReference message) throws Exception {
      if (QueueMessageReference.NULL_MESSAGE.equals(message)
          && Thread.currentThread().equals(puller)
          && !unfinished.isEmpty()) {
        puller = null;
        browser.getPrefetchExtension().set(pulled);
        task.wakeup();
        return false;
      }
      return super.addMessageLast(message);
    }
  }

  /** Stands in for a queue at the browser, so that nothing that the browser does reaches it. */
  final class Feed extends DestinationFilter {

    private final Queue queue;
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Message blank = new ActiveMQMessage();
    private volatile BrowseScan scan;

    private Feed(Queue queue, BrowseScan scan) {
      super(queue);
      this.queue = queue;
      this.scan = scan;
      blank.setRegionDestination(this);
      blank.setMemoryUsage(null);
      blank.setExpiration(1); // so that the redelivery plug-in ignores a poison acknowledgement
    }

    private Browse owner() {
      return Browse.this;
    }

    /** Returns false at the end. */
    private boolean sendNext() throws Exception {
      BrowseScan open = scan;
      Message message = open == null || browser.atMax() ? null : open.next();
      if (message == null) {
        return false;
      }
      MessageEvaluationContext evaluation = new NonCachedMessageEvaluationContext();
      evaluation.setDestination(queue.getActiveMQDestination());
      evaluation.setMessageReference(message);
      if (browser.matches(message, evaluation)) {
        long shown = browser.getEnqueueCounter();
        if (forConsole && (shown >= queue.getMaxBrowsePageSize() || shownBytes > open.maxBytes)) {
          Browsers.warnOfCut(queue, shown);
          return false;
        }
        shownBytes += message.getSize() + CONSOLE_ROW_BYTES;
        blank.setMessageId(message.getMessageId());
        browser.add(new Shown(message));
      }
      return true;
    }

    private void finish() {
      scan = null;
      try {
        if (unfinished.remove(this)) {
          browser.decrementQueueRef(); // the last one sends the end
        }
      } catch (Exception e) {
        browser.getContext().getConnection().serviceException(e);
      }
    }

    void remove(ConnectionContext context) throws Exception {
      browser.remove(context, this);
      finish();
      if (browser.getDestinations().isEmpty()) {
        task.shutdown(1);
      } else {
        wakeup();
      }
    }

    /** Only a pull calls this. */
    @Override
    public boolean iterate() {
      puller = Thread.currentThread();
      pulled = browser.getPrefetchExtension().get();
      wakeup();
      return false;
    }

    @Override
    public void wakeup() {
      try {
        if (!unfinished.isEmpty()) {
          task.wakeup();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void messageDispatched(
        ConnectionContext context, Subscription to, MessageReference sent) {
      ((Shown) sent).unlock();
    }

    @Override
    public DeadLetterStrategy getDeadLetterStrategy() {
      return null;
    }

    /** Keeps only the id once it is sent, because a browser need never acknowledge. */
    private final class Shown extends IndirectMessageReference {

      private final int bytes;
      private volatile Message unsent;

      Shown(Message message) {
        super(blank);
        unsent = message;
        bytes = message.getSize();
        unsentBytes.addAndGet(bytes);
      }

      /** ActiveMQ calls this if it could not send the message. */
      @Override
      public synchronized boolean unlock() {
        long before = unsent == null ? 0 : unsentBytes.getAndAdd(-bytes);
        unsent = null;
        if (before > UNSENT_BYTES / 2 && before - bytes <= UNSENT_BYTES / 2) {
          wakeup();
        }
        return false;
      }

      @Override
      public Message getMessage() {
        return Objects.requireNonNullElse(unsent, blank);
      }

      @Override
      public int getRedeliveryCounter() {
        return getMessage().getRedeliveryCounter();
      }

      @Override
      public boolean canProcessAsExpired() {
        return false;
      }
    }
  }
}
