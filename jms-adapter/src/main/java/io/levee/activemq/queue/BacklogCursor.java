package io.levee.activemq.queue;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.ReadPause;
import io.levee.activemq.destination.LaneScan;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.UnreadMessages;
import io.levee.activemq.destination.UnreadScan;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.limit.MemoryBudget;
import io.levee.activemq.limit.Pager;
import io.levee.activemq.limit.Throttle;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.OrderedPendingList;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.PrioritizedPendingList;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.usage.MemoryUsage;
import org.slf4j.Logger;

/**
 * The messages of a queue that are not paged in, in place of ActiveMQ's store cursor. A persistent
 * one is either in the cache or one of the {@link UnreadMessages}. The cache has the oldest, or
 * during a {@link Lookahead} the newest. Guarded by the queue's cursor lock.
 *
 * <p>Of its superclass it uses the duplicate audit and the part for non-persistent messages.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // the cursor lock guards it instead
final class BacklogCursor extends StoreQueueCursor implements MessageRecoveryListener, Pager {

  private static final Logger LOG = PlainLogger.of(BacklogCursor.class);

  final QueueStoreAdapter store;
  final UnreadMessages unread;

  private final Throttle retry = new Throttle(Duration.ofMillis(20), this::wake);

  private final Queue queue;
  private final PagedMessages paged;
  private final MemoryBudget budget;
  private final PendingList cache;
  private final ReadPause pause = new ReadPause();

  /** The redelivery counters of unread messages, where the stored ones are too low. */
  private final Map<Position, Integer> redeliveries = new ConcurrentHashMap<>();

  private Iterator<MessageReference> cached = Collections.emptyIterator();
  private boolean servesNonPersistent;
  private BooleanSupplier mayReadOn;
  private int readingPriority;
  private int lastReadBytes = Message.DEFAULT_MINIMUM_MESSAGE_SIZE;
  private volatile boolean searching;
  private volatile boolean searchIsAtEnd;

  private BacklogCursor(Queue queue, QueueStoreAdapter store) {
    super(queue.createConnectionContext().getBroker(), queue);
    this.queue = queue;
    this.paged = new PagedMessages(queue);
    this.store = store;
    this.unread = store.unread();
    this.budget = store.session().memory();
    this.cache = prioritizedMessages ? new PrioritizedPendingList() : new OrderedPendingList();
  }

  /**
   * Keeps a VM or file cursor, unless a message is damaged. Such a cursor is loaded only once, so
   * new messages would overtake the rest.
   */
  static void install(Queue queue, QueueStoreAdapter store) {
    if (queue.getMessages() instanceof StoreQueueCursor configured) {
      BacklogCursor own = new BacklogCursor(queue, store);
      own.setNonPersistent(configured.getNonPersistent());
      queue.setMessages(own);
    } else if (queue.getMessages() != null
        && queue.getMessages().isRecoveryRequired()
        && hasDamage(store)) {
      queue.setMessages(new BacklogCursor(queue, store));
    }
  }

  private static boolean hasDamage(QueueStoreAdapter store) {
    try {
      for (PriorityBand band : PriorityBand.SERVED) {
        LaneScan scan = new LaneScan(store::page, band.lane(), 0);
        while (scan.advance(Integer.MAX_VALUE)) {
          store.toJms(scan.current());
        }
      }
      return false;
    } catch (DamagedMessageException e) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void start() throws Exception {
    if (!started) {
      super.start();
      store.startWithBacklog();
    }
  }

  @Override
  public void stop() throws Exception {
    super.stop();
    PagedMessages.under(
        paged.cursorLock,
        () -> {
          cache.forEach(MessageReference::decrementReferenceCount);
          cache.clear();
        });
  }

  /** ActiveMQ's own part for them stays idle, since it would read messages that are not unread. */
  @Override
  public PendingMessageCursor getPersistent() {
    return this;
  }

  // Adding messages.

  /** Returns false for a message that was sent again after the original had been consumed. */
  @Override
  public boolean tryAddMessageLast(MessageReference node, long maxWait) throws Exception {
    if (!node.isPersistent()) {
      return !started || getNonPersistent().tryAddMessageLast(node, maxWait);
    }
    Message message = node.getMessage();
    boolean isNew = recordUniqueId(message.getMessageId());
    // If the audit has missed a duplicate, only the store can tell, and it may not have yet.
    boolean known = cache.contains(message) || paged.get(message.getMessageId()) != null;
    if (isNew && !known && mayCache() && (!isBudgeted() || budget.fits(message, usage()))) {
      message.incrementReferenceCount();
      cache.addMessageLast(message);
      return true;
    }
    Optional<Position> at = store.locate(message.getMessageId()); // waits for a pending send
    if (at.isPresent() && isNew) {
      if (searching || prioritizedMessages) { // it may belong before some of them
        giveBackCached(true);
      }
      giveBack(at.get(), message.getPriority(), message);
    } else if (at.isPresent()) {
      queue.duplicateFromStore(message, null);
    }
    return at.isPresent() && isNew;
  }

  /** Above the broker's mark, it caches only for a consumer that keeps up. */
  private boolean mayCache() {
    return (searching ? searchIsAtEnd : useCache && unread.isEmpty())
        && hasSpace()
        && (!budget.hasReached(MemoryBudget.MARK, usage(), memoryUsageHighWaterMark)
            || (cache.size() < queue.getMaxPageSize() && hasWaitingConsumer()));
  }

  /** While this is true, the queue may dispatch a message before it is stored. */
  @Override
  public boolean isCacheEnabled() {
    return mayCache() && (getNonPersistent() == null || getNonPersistent().isCacheEnabled());
  }

  /** Makes a message unread that has left the memory. */
  void giveBack(Position at, int priority, MessageReference message) {
    if (message.getRedeliveryCounter() > 0) {
      redeliveries.put(at, message.getRedeliveryCounter());
    }
    unread.add(at, priority, message.getExpiration() > 0);
  }

  /** Empties the cache. Without {@code waits}, it stops at a message that is not stored yet. */
  void giveBackCached(boolean waits) throws IOException {
    for (Iterator<MessageReference> all = cache.iterator(); all.hasNext(); ) {
      Message message = all.next().getMessage();
      if (!waits && !(message.getMessageId().getEntryLocator() instanceof Position)) {
        return;
      }
      Optional<Position> at = store.locate(message.getMessageId());
      if (at.isPresent()) {
        all.remove();
        message.decrementReferenceCount();
        giveBack(at.get(), message.getPriority(), message);
      }
    }
  }

  // Taking single messages. The caller gets one reference to each.

  List<MessageReference> cached() {
    return List.copyOf(cache.values());
  }

  Optional<Message> takeCached(MessageId id) {
    MessageReference found = cache.get(id);
    cache.remove(found);
    return Optional.ofNullable(found).map(MessageReference::getMessage);
  }

  /**
   * Returns empty if the message is no longer unread, or has to wait for memory and so still is.
   *
   * @param read the whole message, or null if the caller has not read it
   */
  Optional<Message> takeUnread(StoredMessage stored, Message read) throws IOException {
    try (var memory = store.reservation(stored, this)) {
      if (!unread.contains(stored.position()) || !memory.tryAcquire()) {
        return Optional.empty();
      }
      Optional<Message> message = read == null ? store.toJms(stored) : Optional.of(read);
      unread.remove(stored.position());
      message.ifPresent(memory::usedBy);
      message.ifPresent(this::count);
      return message;
    }
  }

  /** Takes some of the expired messages that come before the first {@code live} others. */
  List<Message> takeExpired(int live) throws IOException {
    List<Message> expired = new ArrayList<>();
    int left = live;
    for (Iterator<MessageReference> all = cache.iterator(); left > 0 && all.hasNext(); ) {
      MessageReference each = all.next();
      if (each.isExpired()) {
        all.remove();
        expired.add(each.getMessage());
      } else {
        left--;
      }
    }
    long last = unread.mayExpire() && expired.isEmpty() ? store.beginScan() : 0;
    long bytesLeft = budget.stepBytes(usage());
    for (int priority = UnreadMessages.HIGHEST_PRIORITY; priority >= 0; priority--) {
      UnreadScan scan = new UnreadScan(store, priority, false, 0, last);
      try {
        // All queues are scanned at once, and the broker does not count what they read.
        while (left > 0 && bytesLeft > 0 && scan.advance(Math.min(left, 32))) {
          long expiry = scan.current().expiresAtMillis();
          if (expiry > 0 && expiry < System.currentTimeMillis()) {
            takeUnread(scan.current(), null).ifPresent(expired::add);
            bytesLeft -= scan.current().countedBytes();
          } else {
            left--;
          }
        }
      } catch (DamagedMessageException e) {
        LOG.debug("The expiry scan of {} ends at a damaged message", store, e);
      }
    }
    return expired;
  }

  /** Returns whether {@code read} had been returned by a consumer. Needs no lock. */
  boolean restoreCounter(Message read) {
    Integer count =
        read.isPersistent() && !redeliveries.isEmpty()
            ? redeliveries.get(QueueClaims.position(read))
            : null;
    if (count != null) {
      read.setRedeliveryCounter(count);
    }
    return count != null;
  }

  /** Removes the unread messages that consumers have returned and that the store {@code lacks}. */
  void dropReturned(Predicate<Position> lacks, Runnable afterEach) {
    for (Position at : redeliveries.keySet()) {
      if (lacks.test(at) && unread.remove(at)) {
        forget(at);
        afterEach.run();
      }
    }
  }

  /** Forgets the counter of an unread message that was removed. */
  void forget(Position at) {
    redeliveries.remove(at);
  }

  // Reading in order.

  /** Reads at least one message, and no more than may be on the way to one consumer. */
  void readStep(int count) throws Exception {
    long step = budget.stepBytes(usage());
    read(Math.clamp(step / lastReadBytes, 1, count), () -> cache.messageSize() < step);
  }

  /** Reads up to {@code count} messages into an empty cache. Asks {@code readOn} after each. */
  void read(int count, BooleanSupplier readOn) throws Exception {
    if (!cache.isEmpty() || unread.isEmpty()) {
      return;
    }
    mayReadOn = readOn;
    try {
      long last = store.beginScan();
      if (last < unread.highest()) {
        retry.request();
      }
      budget.ceiling().page(() -> store.readUnread(count, last, this::mayRead, this));
    } catch (DamagedMessageException e) {
      pause.begin(place(readingPriority), e, this::wake);
    } catch (IOException | SuppressReplyException e) {
      if (!store.gate().endsWithReopening(e)) {
        throw e;
      }
      LOG.debug("Cannot page in {} until the store is reopened", store, e);
    }
  }

  private boolean mayRead(int priority) {
    readingPriority = priority;
    return !pause.isActive() || !pause.isAt(place(priority));
  }

  private Object place(int priority) {
    return List.of(priority, unread.next(priority, false, 0));
  }

  @Override
  public boolean recoverMessage(Message message) {
    count(message);
    lastReadBytes = message.getSize();
    cache.addMessageLast(message);
    return true;
  }

  private void count(Message message) {
    message.setRegionDestination(queue);
    recordUniqueId(message.getMessageId()); // new to the audit if it is from before the start
    if (restoreCounter(message)) {
      forget(QueueClaims.position(message));
    }
    if (isBudgeted()) {
      budget.admit(message, usage());
    }
    message.incrementReferenceCount();
  }

  @Override
  public boolean canRecoveryNextMessage() {
    return mayReadOn.getAsBoolean();
  }

  @Override
  public boolean recoverMessageReference(MessageId id) {
    throw new UnsupportedOperationException("The store passes whole messages");
  }

  // ActiveMQ's way through a cursor. Like its own, this stays with one part until that is empty.

  @Override
  public void reset() {
    getNonPersistent().reset();
    // A LeveeQueue decides itself how much to read.
    if (!(queue instanceof LeveeQueue) && (hasSpace() || holdsNothing())) {
      try {
        read(maxBatchSize, () -> !isTight());
      } catch (Exception e) {
        throw new IllegalStateException("Cannot page in " + queue.getActiveMQDestination(), e);
      }
      if (!cache.isEmpty() && !unread.isEmpty() && hasWaitingConsumer()) {
        retry.request(); // the queue would wait for an acknowledgement
      }
    }
    cached = searching ? Collections.emptyIterator() : cache.iterator();
  }

  @Override
  public boolean hasNext() {
    boolean unstored = getNonPersistent().hasNext();
    servesNonPersistent = unstored == cached.hasNext() ? servesNonPersistent : unstored;
    return unstored || cached.hasNext();
  }

  @Override
  public MessageReference next() {
    if (servesNonPersistent) {
      return getNonPersistent().next();
    }
    last = cached.next();
    last.incrementReferenceCount();
    return last;
  }

  @Override
  public void remove() {
    if (servesNonPersistent) {
      getNonPersistent().remove();
    } else {
      cached.remove();
      last.decrementReferenceCount();
    }
  }

  /** A cursor would keep its last message on the heap, where the broker no longer counts it. */
  @Override
  public void release() {
    getNonPersistent().release();
    PrivateMembers.forgetLast(getNonPersistent(), _ -> true);
    cached = Collections.emptyIterator();
    last = null;
  }

  // State.

  boolean isSearching() {
    return searching;
  }

  /** During a search, new messages are cached only if a consumer is {@code atEnd}. */
  void setSearching(boolean on, boolean atEnd) {
    searching = on;
    searchIsAtEnd = atEnd;
  }

  /** With a raised mark, an operator asks for ActiveMQ's use of memory. */
  boolean isBudgeted() {
    return memoryUsageHighWaterMark <= MemoryBudget.MARK;
  }

  /** Without a budget, nothing else keeps a consumer from taking more than the memory holds. */
  boolean maySearchOn() {
    return isBudgeted() || hasSpace() || holdsNothing();
  }

  boolean isTight() {
    return budget.isTight(usage(), memoryUsageHighWaterMark);
  }

  boolean hasCached() {
    return !cache.isEmpty();
  }

  boolean hasStored() {
    return hasCached() || !unread.isEmpty();
  }

  /** ActiveMQ's own paging asks for no more than this, so it must not be 0 too early. */
  @Override
  public int size() {
    int least = queue instanceof LeveeQueue || unread.isEmpty() ? 0 : 1;
    long others = cache.size() + (started ? getNonPersistent().size() : 0L);
    return QueueStoreAdapter.asInt(others + Math.max(least, unread.size()));
  }

  @Override
  public boolean isEmpty() {
    return !hasStored() && (!started || getNonPersistent().isEmpty());
  }

  @Override
  public long messageSize() {
    try {
      return store.getMessageSize() + (started ? getNonPersistent().messageSize() : 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public MemoryUsage usage() {
    return queue.getMemoryUsage();
  }

  @Override
  public boolean hasWaitingConsumer() {
    return queue instanceof LeveeQueue own
        ? own.hasWaitingConsumer()
        : queue.getDestinationStatistics().getConsumers().getCount() > 0
            || !queue.getDestinationStatistics().isEnabled();
  }

  @Override
  public boolean holdsNothing() {
    return queue instanceof LeveeQueue own ? own.hasIdleConsumer() : usage().getUsage() == 0;
  }

  @Override
  public boolean isPurgedByCaller() {
    return PagedMessages.isPurging(queue);
  }

  /** Unlike {@link Queue#wakeup}, this never dispatches on the calling thread. */
  @Override
  public void wake() {
    queue.onUsageChanged(usage(), 100, 99);
  }
}
