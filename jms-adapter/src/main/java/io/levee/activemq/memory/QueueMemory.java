package io.levee.activemq.memory;

import io.levee.activemq.memory.MemoryBudget.Use;
import io.levee.activemq.reflect.PrivateMembers;
import java.util.Optional;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.usage.MemoryUsage;

/** Applies the {@link MemoryBudget} to one queue's cache and pages. */
public final class QueueMemory {

  private static final StackWalker STACK = StackWalker.getInstance();

  /** The scan is about 15 frames above its page. */
  private static final int SCAN_DEPTH = 24;

  private final Queue queue;
  private final MemoryBudget budget;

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

  /**
   * Returns how many more bytes the queue may read into memory. A queue that holds nothing may
   * always read a message.
   */
  public long room() {
    if (allows(Use.DISPATCH)) {
      return Long.MAX_VALUE;
    }
    MemoryUsage own = queue.getMemoryUsage();
    MemoryUsage broker = own.getParent();
    return Math.max(1, budget.shareOf(broker.getLimit() - broker.getUsage())) - own.getUsage();
  }

  /**
   * Whether this thread pages only to look for expired messages, and memory is short. ActiveMQ's
   * periodic scan would leave 400 messages of every queue in memory.
   */
  public boolean wantsOnlyExpired() {
    return !hasConsumers() && isShort() && isExpiryScan();
  }

  /** Whether the broker has no more memory for messages that nobody consumes. */
  public boolean isShort() {
    return !allows(Use.IDLE);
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
    return !isShort()
        || (hasConsumers() && (waiting < queue.getMaxPageSize() ? room() > 0 : allows(Use.AHEAD)));
  }

  private boolean allows(Use use) {
    return queue.getMemoryUsage().getParent().getPercentUsage()
        < use.limit(queue.getCursorMemoryHighWaterMark());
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
