package io.levee.activemq.limit;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.store.MessageStore;

/**
 * ActiveMQ's periodic scan for expired messages leaves 400 messages of every queue in memory. Above
 * the mark, a queue without consumers postpones that until it has one, whose selector may need
 * them. If the first scan after a start would fill the memory, it is postponed as a whole.
 */
public abstract class BudgetedQueue extends Queue {

  private final Object paging = new Object();
  private volatile Thread scanner;
  private volatile boolean postponed;

  /** This queue's part of {@link MemoryBudget#unconsumedScanBytes}. */
  private final AtomicLong scanBytes = new AtomicLong();

  private long unconsumedAtLastScan;
  private boolean scanWouldFill;

  protected BudgetedQueue(
      BrokerService broker, ActiveMQDestination name, MessageStore store, DestinationStatistics all)
      throws Exception {
    super(broker, name, store, all, broker.getTaskRunnerFactory());
  }

  @Override
  public void initialize() throws Exception {
    super.initialize();
    long count = store.getMessageCount();
    if (count > 0 && getExpireMessagesPeriod() > 0 && messages instanceof BudgetedCursor cursor) {
      long each = Message.DEFAULT_MINIMUM_MESSAGE_SIZE + store.getMessageSize() / count;
      long room = memoryUsage.getLimit() / 100 * getCursorMemoryHighWaterMark();
      scanBytes.set(Math.min(room, each * Math.min(count, getMaxExpirePageSize())));
      cursor.budget.firstScanBytes.addAndGet(scanBytes.get());
      cursor.budget.unconsumedScanBytes.addAndGet(scanBytes.get());
    }
  }

  @Override
  public void stop() throws Exception {
    withdrawScanBytes();
    super.stop();
  }

  private void withdrawScanBytes() {
    if (scanBytes.get() > 0 && messages instanceof BudgetedCursor cursor) {
      cursor.budget.unconsumedScanBytes.addAndGet(-scanBytes.getAndSet(0));
    }
  }

  /**
   * Loading the backlogs of the start up to the mark would keep the garbage collector busy during
   * their drain. So they wait until the rest fits, and no further one has found a consumer.
   */
  private boolean waitsForTheDrain() {
    if (scanBytes.get() == 0 || !(messages instanceof BudgetedCursor cursor)) {
      return false;
    }
    if (cursor.isEmpty()) { // purged
      withdrawScanBytes();
    }
    long limit = memoryUsage.getParent().getLimit();
    long before = unconsumedAtLastScan;
    unconsumedAtLastScan = cursor.budget.unconsumedScanBytes.get();
    return getCursorMemoryHighWaterMark() <= MemoryBudget.MARK
        && cursor.budget.firstScanBytes.get() >= limit
        && (unconsumedAtLastScan >= limit || unconsumedAtLastScan != before);
  }

  /** Takes no lock, because that of the consumers must not be taken under the cursor's. */
  static boolean hasConsumers(Queue queue) {
    DestinationStatistics statistics = queue.getDestinationStatistics();
    return queue instanceof BudgetedQueue own
        ? !own.consumers.isEmpty()
        : statistics.getConsumers().getCount() > 0 || !statistics.isEnabled();
  }

  /** Takes no lock either. It can miss a consumer while another thread dispatches. */
  final boolean hasWaitingConsumer(Predicate<Subscription> counts) {
    for (Object each : consumers.toArray()) {
      if (each instanceof Subscription consumer
          && !consumer.isBrowser()
          && !consumer.isFull()
          && !isDispatchPaused()
          && counts.test(consumer)) {
        return true;
      }
    }
    return false;
  }

  /**
   * A purge, which pages without {@link #paging}, frees what it reads. A browse keeps it, but could
   * never show a message that is over the limit.
   */
  final boolean isNeededByCaller(boolean overLimit) {
    return !Thread.holdsLock(paging) || (overLimit && !Thread.currentThread().equals(scanner));
  }

  /** A lookup keeps its page, and must not pass for a purge. */
  @Override
  public QueueMessageReference getMessage(String id) {
    synchronized (paging) {
      return super.getMessage(id);
    }
  }

  /** No message is paged in while a thread holds this monitor. It precedes the queue's locks. */
  public final Object paging() {
    return paging;
  }

  @Override
  public void doBrowse(List<Message> browsed, int max) {
    scanWouldFill = waitsForTheDrain();
    scanner = Thread.currentThread();
    try {
      super.doBrowse(new Discarded(), max);
    } finally {
      scanner = null;
    }
  }

  /** Whether the store is to give the calling thread only what it needs to expire messages. */
  public final boolean wantsOnlyExpired() {
    if (Thread.currentThread().equals(scanner)
        && !hasConsumers(this)
        && messages instanceof BudgetedCursor cursor
        && (scanWouldFill || cursor.hasReached(MemoryBudget.MARK))) {
      postponed = true;
      return true;
    }
    return false;
  }

  /** One thread at a time, or the scan's page could reach a consumer after a later one. */
  @Override
  protected void pageInMessages(boolean force, int pageSize) throws Exception {
    synchronized (paging) {
      if (hasConsumers(this)) {
        withdrawScanBytes();
      }
      if (postponed && hasConsumers(this)) {
        postponed = false;
        super.pageInMessages(true, getMaxExpirePageSize());
      }
      super.pageInMessages(force, pageSize);
    }
  }

  /** ActiveMQ 6.3 removes a malformed message first, and only then sends its dead letter. */
  @Override
  protected void removeMessage(
      ConnectionContext context,
      Subscription consumer,
      QueueMessageReference message,
      MessageAck ack)
      throws IOException {
    if (consumer == null && ack.isPoisonAck() && ack.getConsumerId() == null) {
      broker.sendToDeadLetterQueue(createConnectionContext(), message, null, ack.getPoisonCause());
    }
    super.removeMessage(context, consumer, message, ack);
  }

  /** The scan searches its list for each message, which takes quadratic time and finds nothing. */
  private static final class Discarded extends InsertionCountList<Message> {
    @Override
    public boolean contains(Object message) {
      return false;
    }
  }
}
