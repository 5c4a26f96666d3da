package io.levee.activemq.memory;

import io.levee.activemq.memory.MemoryBudget.Use;
import io.levee.activemq.reflect.PrivateMembers;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.state.ConnectionState;
import org.apache.activemq.usage.MemoryUsage;

/** Applies the {@link MemoryBudget} to one queue's cache and pages. */
public final class QueueMemory {

  private static final StackWalker STACK = StackWalker.getInstance();

  /** The scan is about 15 frames above its page. */
  private static final int SCAN_DEPTH = 24;

  private final Queue queue;
  private final MemoryBudget budget;

  /** Bytes that do not count against the share: those of stalled consumers or open batches. */
  private final AtomicLong heldByOthers = new AtomicLong();

  private QueueMemory(Queue queue, MemoryBudget budget) {
    this.queue = queue;
    this.budget = budget;
  }

  /**
   * Replaces the default cursor of a queue, which must not have configured it yet. Returns empty if
   * the queue's policy names another kind of cursor.
   */
  public static Optional<QueueMemory> install(Queue queue, MemoryBudget budget) {
    PendingMessageCursor cursor = queue.getMessages();
    if (cursor == null
        || !cursor.getClass().equals(StoreQueueCursor.class)
        || queue.getMemoryUsage().getParent() == null) {
      return Optional.empty();
    }
    QueueMemory memory = new QueueMemory(queue, budget);
    queue.setMessages(memory.new Cursor());
    return Optional.of(memory);
  }

  Queue queue() {
    return queue;
  }

  /** Returns how many more bytes the queue may read. If none, it is woken when that changes. */
  public long roomForPage() {
    long room = room();
    if (room <= 0) {
      budget.retryLater(this);
    }
    return room;
  }

  private long room() {
    if (allows(Use.DISPATCH)) {
      heldByOthers.lazySet(0);
      return Long.MAX_VALUE;
    }
    MemoryUsage broker = queue.getMemoryUsage().getParent();
    long own = queue.getMemoryUsage().getUsage();
    long share = Math.max(1, budget.shareOf(broker.getLimit() - broker.getUsage()));
    return share - (own - heldByOthers.accumulateAndGet(own, Math::min));
  }

  /** Call without a lock of the queue. Returns whether it was woken. */
  boolean wakeIfItMayPage() {
    if (room() <= 0) {
      if (!allows(Use.STARVED)
          || queue.getConsumers().stream().noneMatch(this::needsFurtherShare)) {
        return false;
      }
      heldByOthers.set(queue.getMemoryUsage().getUsage());
    }
    queue.wakeup();
    return true;
  }

  private boolean needsFurtherShare(Subscription consumer) {
    if (consumer.getDispatchedQueueSize() == 0) {
      return true;
    }
    if (consumer.isFull()) {
      return false;
    }
    ConnectionState connection = consumer.getContext().getConnectionState();
    if (connection != null && !connection.getTransactionStates().isEmpty()) {
      return allows(Use.TRANSACTION);
    }
    // A client does not announce CLIENT_ACKNOWLEDGE, so earlier batches are the only sign of it.
    return allows(Use.BATCH)
        && (consumer.getDispatchedQueueSize() < budget.largestBatch(queue)
            || consumer.getConsumerInfo().isOptimizedAcknowledge());
  }

  /**
   * Whether this thread pages only to look for expired messages. ActiveMQ's periodic scan would
   * leave 400 messages of every queue in memory, and a consumer's page can overtake the scan's.
   */
  public boolean wantsOnlyExpired() {
    return PrivateMembers.isExpiring(queue)
        && MemoryBudget.isManaged(queue.getCursorMemoryHighWaterMark())
        && isExpiryScan();
  }

  /** Only the caller tells the scan from a browse or a purge, which need every message. */
  private static boolean isExpiryScan() {
    return STACK.walk(
        frames ->
            frames
                .limit(SCAN_DEPTH)
                .anyMatch(
                    frame ->
                        frame.getClassName().equals(Queue.class.getName())
                            && frame.getMethodName().equals("expireMessages")));
  }

  private boolean mayCache(int waiting) {
    if (allows(queue.isPrioritizedMessages() ? Use.PRIORITY : Use.IDLE)) {
      return true;
    }
    boolean mayHaveConsumers = hasConsumers() || !queue.getDestinationStatistics().isEnabled();
    return mayHaveConsumers && (waiting < queue.getMaxPageSize() ? room() > 0 : allows(Use.AHEAD));
  }

  private boolean allows(Use use) {
    return use.isAllowed(queue.getMemoryUsage().getParent(), queue.getCursorMemoryHighWaterMark());
  }

  /** The list of consumers has a lock that must not be taken under the cursor's. */
  private boolean hasConsumers() {
    return queue.getDestinationStatistics().getConsumers().getCount() > 0;
  }

  private final class Cursor extends StoreQueueCursor {

    Cursor() {
      super(queue.createConnectionContext().getBroker(), queue);
    }

    @Override
    public synchronized void start() throws Exception {
      super.start();
      budget.add(queue);
    }

    @Override
    public synchronized void stop() throws Exception {
      budget.remove(queue);
      super.stop();
    }

    /** Without space, ActiveMQ turns the cache off and tells the store where to continue. */
    @Override
    public synchronized boolean tryAddMessageLast(MessageReference message, long maxWait)
        throws Exception {
      if (message == null || !message.isPersistent() || mayCache(size())) {
        return super.tryAddMessageLast(message, maxWait);
      }
      PendingMessageCursor stored = PrivateMembers.persistent(this);
      int highWaterMark = stored.getMemoryUsageHighWaterMark();
      stored.setMemoryUsageHighWaterMark(0);
      try {
        return super.tryAddMessageLast(message, maxWait);
      } finally {
        stored.setMemoryUsageHighWaterMark(highWaterMark);
      }
    }
  }
}
