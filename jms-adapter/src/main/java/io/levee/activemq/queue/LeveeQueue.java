package io.levee.activemq.queue;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.SelectorGuard;
import io.levee.activemq.limit.MemoryBudget;
import io.levee.activemq.limit.Throttle;
import io.levee.activemq.transaction.PreparedBranches;
import io.levee.store.PlainText;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.group.MessageGroupMapFactory;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.slf4j.Logger;

/**
 * A queue whose heap has what is being delivered, and whose store has the rest. ActiveMQ still
 * chooses the consumer for each message of the page. This class decides what is in memory, in
 * rounds that {@link #pageInMessages} tells.
 *
 * <p>A stored message is in one place at a time: unread or cached in the {@link BacklogCursor}, or
 * a {@link QueueEntry} of the {@link PagedMessages}. Any that waits can become unread again.
 */
@SuppressWarnings("this-escape") // its parts call back only after construction
public abstract class LeveeQueue extends Queue {

  private static final Logger LOG = PlainLogger.of(LeveeQueue.class);

  public final QueueStoreAdapter stored;
  public final PagedMessages paged = new PagedMessages(this);

  /** Unlike {@link #wakeup}, this never dispatches on the calling thread. */
  final Runnable wake = () -> onUsageChanged(memoryUsage, 100, 99);

  /** Wakes the queue soon, where nothing else may. */
  final Throttle retry = new Throttle(Duration.ofMillis(20), wake);

  private final MemoryBudget budget;
  private final boolean looksAhead;
  private final Map<Subscription, ConsumerWindow> windows = new ConcurrentHashMap<>();
  private final Browsers browsers = new Browsers(this);
  private final Runnable shedder = this::requestShedding;
  private BacklogCursor backlog; // null with a VM or file cursor, and so is the next
  private Lookahead lookahead;
  private long entries;
  private volatile boolean keepsSent;
  private volatile boolean mustShed;

  protected LeveeQueue(
      BrokerService broker,
      ActiveMQDestination name,
      QueueStoreAdapter stored,
      DestinationStatistics all,
      boolean looksAhead)
      throws Exception {
    super(broker, name, stored, all, broker.getTaskRunnerFactory());
    this.stored = stored;
    this.budget = stored.session().memory();
    this.looksAhead = looksAhead;
    this.dispatchPendingList = new QueuePage(paged);
  }

  @Override
  public void initialize() throws Exception {
    super.initialize();
    backlog = paged.backlog().orElse(null);
    lookahead = backlog == null ? null : new Lookahead(this, backlog);
  }

  @Override
  public void start() throws Exception {
    super.start();
    budget.addShedder(shedder);
  }

  @Override
  public void stop() throws Exception {
    budget.removeShedder(shedder);
    super.stop();
  }

  // Consumers.

  @Override
  public void addSubscription(ConnectionContext context, Subscription consumer) throws Exception {
    SelectorGuard.install(consumer);
    if (browsers.add(context, consumer)) {
      return;
    }
    if (!consumer.isBrowser()) {
      windows.put(consumer, new ConsumerWindow(this, budget, consumer));
    }
    try {
      super.addSubscription(context, consumer);
    } catch (Exception e) {
      windows.remove(consumer);
      throw e;
    }
  }

  @Override
  public void removeSubscription(ConnectionContext context, Subscription consumer, long last)
      throws Exception {
    windows.remove(consumer); // first, or a search could dispatch to it after its removal
    if (!browsers.remove(context, consumer)) {
      super.removeSubscription(context, consumer, last);
    }
  }

  @Override
  public boolean canGC() {
    return super.canGC() && browsers.all().isEmpty();
  }

  /** Guards a selector that JMX has replaced, also for a selector-aware virtual topic. */
  @Override
  public List<Subscription> getConsumers() {
    List<Subscription> all = super.getConsumers();
    all.addAll(browsers.all());
    all.forEach(SelectorGuard::install);
    return all;
  }

  @Override
  public MessageGroupMapFactory getMessageGroupMapFactory() {
    return GroupOwners.inPlaceOf(super.getMessageGroupMapFactory(), this);
  }

  /** Takes no lock. */
  final boolean hasWaitingConsumer() {
    return anyWindow(ConsumerWindow::hasRoom);
  }

  /** Whether a waiting consumer has nothing to acknowledge, and so cannot free memory itself. */
  final boolean hasIdleConsumer() {
    return anyWindow(each -> each.hasRoom() && each.consumer.getDispatchedQueueSize() == 0);
  }

  private boolean anyWindow(Predicate<ConsumerWindow> test) {
    if (isDispatchPaused()) {
      return false;
    }
    Subscription exclusive = CursorMembers.exclusiveConsumer(this);
    for (ConsumerWindow each : windows.values()) {
      if ((exclusive == null || exclusive.equals(each.consumer)) && test.test(each)) {
        return true;
      }
    }
    return false;
  }

  final boolean hasRoom(Subscription consumer) {
    Subscription exclusive = CursorMembers.exclusiveConsumer(this);
    ConsumerWindow window = windows.get(consumer);
    return !isDispatchPaused()
        && (exclusive == null || exclusive.equals(consumer))
        && window != null
        && window.hasRoom();
  }

  // Dispatch.

  /**
   * One round of dispatch. It fills the page and offers it to the consumers. If one is left with
   * room while the page cannot grow, the {@link Lookahead} takes over from the page.
   *
   * @param force whether to fill the page although no consumer needs that
   */
  @Override
  protected void pageInMessages(boolean force, int pageSize) throws Exception {
    List<QueueEntry> expired = new ArrayList<>(0);
    long before = entries;
    try {
      paged.locked(() -> {
        beginRound();
        if (force) {
          fillAnyway(pageSize, expired);
        } else if (!windows.isEmpty() && dispatchPendingList.size() < pageSize) {
          fillForConsumers(pageSize, expired);
        }
      });
    } finally {
      expire(expired);
    }
    int waiting = dispatchPendingList.size();
    if (hasWaitingConsumer() || !anyWindow(ConsumerWindow::isClosed)) {
      dispatchPage();
    }
    boolean sheds = mustShed;
    if (looksAhead && backlog != null && (backlog.isSearching() || needsSearch(pageSize, sheds))) {
      lookahead.search();
    }
    if (sheds) {
      shed();
    }
    boolean progress = entries != before || dispatchPendingList.size() < waiting;
    if (progress
        && (!messages.isEmpty() || !dispatchPendingList.isEmpty())
        && hasWaitingConsumer()) {
      wake.run(); // ActiveMQ would wait for an acknowledgement, and a batch consumer for messages
    }
  }

  private void beginRound() {
    int lowest = Integer.MAX_VALUE;
    for (Subscription each : windows.keySet()) {
      SelectorGuard.install(each);
      lowest = Math.min(lowest, each.getConsumerInfo().getPriority());
    }
    for (ConsumerWindow each : windows.values()) {
      each.beginRound(
          isStrictOrderDispatch()
              || (isUseConsumerPriority()
                  && each.consumer.getConsumerInfo().getPriority() > lowest));
    }
  }

  final void dispatchPage() throws Exception {
    super.pageInMessages(false, 0);
  }

  /** Above the mark, it reads only a step at a time, and only what a consumer can take now. */
  private void fillForConsumers(int pageSize, List<QueueEntry> expired) throws Exception {
    boolean tight = backlog != null && backlog.isTight();
    int count = tight || isLazyDispatch() ? (int) Math.min(pageSize, room()) : pageSize;
    if (backlog != null && count > 0 && !backlog.isSearching()) {
      if (backlog.isBudgeted() && !tight) {
        backlog.read(count, () -> !backlog.isTight());
      } else if (backlog.isBudgeted() && dispatchPendingList.isEmpty()) {
        backlog.readStep(count);
      } else if (backlog.hasSpace() && !(backlog.isBudgeted() && canSearch())) {
        backlog.read(count, backlog::hasSpace); // as ActiveMQ does
      } else if (!backlog.isBudgeted()
          && !backlog.hasCached()
          && !backlog.isEmpty()
          && isFlowControlLogRequired()) {
        getLog()
            .warn(
                "{}: cursor blocked, because the memory is full. Lower its cursorMemoryHighWaterMark to 70, so that waiting messages can leave the heap.",
                PlainText.of(destination.toString()));
      }
    }
    fill(count, expired);
  }

  private void fillAnyway(int count, List<QueueEntry> expired) throws Exception {
    if (backlog != null) {
      lookahead.end();
      backlog.read(count, () -> !backlog.isTight());
    }
    fill(count, expired);
  }

  private long room() {
    long room = 0;
    for (ConsumerWindow each : windows.values()) {
      room += hasRoom(each.consumer) ? each.consumer.countBeforeFull() : 0;
    }
    return room;
  }

  /**
   * Moves up to {@code count} messages from the cursor's memory to the page.
   *
   * @param expired gets those that the caller has to {@link #expire}; null to page them in too
   */
  private void fill(int count, List<QueueEntry> expired) throws Exception {
    if (count <= 0 || messages.isEmpty()) {
      return;
    }
    messages.setMaxBatchSize(count);
    try {
      messages.reset();
      for (int left = count; left > 0 && messages.hasNext(); left--) {
        Message message = messages.next().getMessage();
        boolean twice = paged.get(message.getMessageId()) != null;
        if (twice && message.isPersistent()) { // its earlier copy is just being removed
          message.decrementReferenceCount();
          retry.request();
          return;
        }
        messages.remove();
        if (twice) {
          dropDuplicate(message);
        } else if (expired != null && message.isExpired()) {
          expired.add(enter(message));
        } else {
          QueueEntry entry = enter(message);
          dispatchPendingList.remove(entry); // a dropped one with the same id
          dispatchPendingList.addMessageLast(entry);
        }
      }
    } finally {
      messages.release();
    }
  }

  private void dropDuplicate(Message message) {
    LOG.warn(
        "{} has {} already, and dead-letters the second copy", destination, message.getMessageId());
    paged.countRemoval();
    broker
        .getRoot()
        .sendToDeadLetterQueue(
            createConnectionContext(),
            message,
            null,
            new Throwable("duplicate paged in from cursor for " + destination));
    message.decrementReferenceCount();
  }

  /** Pages in a message that has left the cursor. The caller holds the dispatch lock. */
  final QueueEntry enter(Message message) {
    QueueEntry entry = newEntry(message);
    paged.add(entry);
    return entry;
  }

  final QueueEntry newEntry(Message message) {
    return new QueueEntry(this, message, ++entries);
  }

  /** ActiveMQ asks this last, before it gives {@code message} to {@code consumer}. */
  @Override
  protected boolean assignMessageGroup(Subscription consumer, QueueMessageReference message)
      throws Exception {
    ConsumerWindow window = windows.get(consumer);
    if ((window != null && window.isClosed()) || !super.assignMessageGroup(consumer, message)) {
      return false;
    }
    if (window != null
        && message instanceof QueueEntry entry
        && entry.isPersistent()
        && !entry.isAcked()
        && (isBudgeted() || !entry.isLoaded())
        && !entry.assignTo(window)) {
      paged.drop(entry);
      return false;
    }
    return true;
  }

  /** Dispatches a message past the page. The caller holds the dispatch lock. */
  final void dispatch(Message message, Subscription consumer) throws Exception {
    QueueEntry entry = enter(message);
    if (assignMessageGroup(consumer, entry)) {
      consumer.add(entry);
    } else {
      dispatchPendingList.addMessageLast(entry);
    }
  }

  private boolean needsSearch(int pageSize, boolean sheds) {
    return !dispatchPendingList.isEmpty()
        && (sheds
            || (backlog.hasStored()
                && (dispatchPendingList.size() >= pageSize || backlog.isTight())))
        && anyWindow(each -> each.isStarved() && !Lookahead.isBridge(each.consumer));
  }

  private boolean canSearch() {
    return looksAhead && anyWindow(each -> each.hasRoom() && !Lookahead.isBridge(each.consumer));
  }

  // Memory.

  private boolean isBudgeted() {
    return backlog != null && backlog.isBudgeted();
  }

  /** The connection calls this when it has written the message. */
  @Override
  public void messageDispatched(
      ConnectionContext context, Subscription consumer, MessageReference message) {
    super.messageDispatched(context, consumer, message);
    if (message instanceof QueueEntry entry
        && entry.sentTo(consumer)
        && !(backlog.isTight() && entry.unload())
        && !keepsSent) {
      keepsSent = true;
    }
  }

  private void requestShedding() {
    if (isBudgeted() && (keepsSent || backlog.hasCached() || !dispatchPendingList.isEmpty())) {
      mustShed = true;
      wake.run();
    }
  }

  /** Frees all that the store has too. A consumer with room would only have the page read again. */
  private void shed() throws IOException {
    mustShed = false;
    paged.locked(() -> {
      if (backlog.isSearching() || !hasWaitingConsumer()) {
        paged.giveBackWaiting(true);
      } else if (!dispatchPendingList.isEmpty()) {
        backlog.giveBackCached(true);
      }
    });
    if (keepsSent) {
      keepsSent = false;
      for (MessageReference each : paged.all()) {
        if (each instanceof QueueEntry entry && !entry.unload()) {
          keepsSent = true;
        }
      }
    }
  }

  /** Returns null if the store no longer has the message. */
  final Message reread(Position at) {
    try {
      Optional<StoredMessage> found = stored.gate().call(store -> store.read(at));
      // Unlike a page, this must not skip a damaged message, or it would pass for removed.
      Message message =
          found.isEmpty() ? null : stored.session().messages().toJms(found.get()).orElse(null);
      if (message != null) {
        message.setRegionDestination(this);
      }
      return message;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stands for a removed message. It is expired, so that nothing sends a copy of it. */
  final Message standIn(MessageId id) {
    Message message = new ActiveMQMessage();
    message.setMessageId(id);
    message.setDestination(destination);
    message.setPersistent(true);
    message.setExpiration(1);
    message.setRegionDestination(this);
    return message;
  }

  // Expiry and purge.

  @Override
  public void doBrowse(List<Message> browsed, int max) {
    if (!(browsed instanceof InsertionCountList)) { // only the expiry scan discards what it browses
      browsers.browse(browsed, max);
      return;
    }
    try {
      while (max > 0 && started.get() && expireSome(max)) {}
    } catch (BrokerStoppedException e) {
      LOG.debug("The expiry scan of {} ends with the broker", destination, e);
    } catch (Exception e) {
      LOG.error("Cannot scan {} for expired messages. The next scan tries again.", destination, e);
    }
  }

  /** Expires messages that come before the first {@code live} others. False if there are none. */
  private boolean expireSome(int live) throws Exception {
    List<QueueEntry> expired = new ArrayList<>();
    try {
      paged.locked(() -> {
        for (MessageReference each : dispatchPendingList.values()) {
          if (each.isExpired() && each instanceof QueueEntry entry && !entry.isAcked()) {
            dispatchPendingList.remove(entry);
            expired.add(entry);
          }
        }
        int left = live - dispatchPendingList.size();
        if (backlog != null) {
          backlog.takeExpired(left).forEach(message -> expired.add(enter(message)));
        }
        if (!paged.unstoredPart().isEmpty() && !memoryUsage.isFull(110)) {
          fill(left, expired); // the others can only be reached through the page
        }
      });
    } finally {
      expire(expired);
    }
    return expired.stream().anyMatch(QueueEntry::isDropped);
  }

  /** Sends to other queues, so the caller holds no lock. After a failure, the rest wait again. */
  private void expire(List<QueueEntry> expired) {
    try {
      for (QueueEntry each : expired) {
        if (broker.isExpired(each)) {
          messageExpired(createConnectionContext(), each);
        } else { // a plug-in has taken care of it
          paged.locked(() -> paged.remove(each));
          each.drop();
        }
      }
    } finally {
      if (!expired.isEmpty()) {
        paged.locked(() -> {
          List<QueueEntry> left = expired.stream().filter(each -> !each.isDropped()).toList();
          left.forEach(QueueEntry::allowExpiry);
          paged.putBack(left);
        });
      }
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

  @Override
  public void purge() throws Exception {
    if (!prepared().isEmpty()) {
      purgeHeld(_ -> true);
    }
    purge(Long.MAX_VALUE);
  }

  /** Removes the first {@code count} messages, also those that consumers have. */
  @SuppressWarnings("MissingOverride") // ActiveMQ 6.1 lacks it
  public void purge(long count) throws Exception {
    long[] left = {count};
    paged.withoutSends(() -> {
      paged.addAnnounced();
      for (long before = -1; left[0] > 0 && left[0] != before; ) {
        before = left[0];
        PagedMessages.under(paged.dispatchLock, () -> left[0] -= purgePage(left[0]));
      }
    });
  }

  private int purgePage(long max) throws Exception {
    if (paged.all().isEmpty()) {
      paged.locked(() -> fillAnyway((int) Math.min(max, getMaxPageSize()), null));
    }
    List<MessageReference> page = paged.all().stream().limit(max).toList();
    ConnectionContext context = createConnectionContext();
    for (MessageReference each : page) {
      removeMessage(context, (QueueMessageReference) each);
      messages.rollback(each.getMessageId());
    }
    return page.size();
  }

  /**
   * Purges the {@code wanted} messages that branches hold, and returns them. They stay in the store
   * until their branches end, and no rollback delivers them.
   */
  public final Set<Position> purgeHeld(Predicate<Position> wanted) throws IOException {
    Set<Position> purged =
        new HashSet<>(
            prepared().purgeRecovered(at -> at.destinationId() == stored.id() && wanted.test(at)));
    for (MessageReference each : paged.all()) {
      QueueMessageReference held = (QueueMessageReference) each;
      Optional<Position> at =
          held.isAcked() && !held.isDropped()
              ? stored.locate(held.getMessageId())
              : Optional.empty();
      if (at.filter(wanted).isPresent()) {
        removeMessage(createConnectionContext(), held);
        purged.add(at.get());
      }
    }
    return purged;
  }

  /** The end of a recovered branch calls this, and then adds {@code count} to the queue's size. */
  @Override
  public void clearPendingMessages(int count) {
    int purged = prepared().takeNotReturned(stored.id(), count);
    destinationStatistics.getMessages().subtract(purged);
    if (purged == 0 || purged < count) {
      super.clearPendingMessages(count - purged);
    }
  }

  private PreparedBranches prepared() {
    return stored.session().transactions().prepared();
  }

  // Looking at messages, which moves none.

  /**
   * As {@link CursorScan#find}, for the {@link PagedMessages#unstoredPart}.
   *
   * @param pagedIn gets the paged-in messages first, so that none slips between the two
   */
  public final List<Message> findUnstored(
      Consumer<List<MessageReference>> pagedIn, Predicate<Message> wanted, long bytes) {
    List<Message> found = new ArrayList<>();
    paged.locked(() -> {
      pagedIn.accept(paged.all());
      found.addAll(CursorScan.find(paged.unstoredPart(), wanted, bytes));
    });
    return found;
  }

  /** Shows all that {@link #findUnstored} meets, and keeps none: they need not fit the heap. */
  protected final void forEachUnstored(Consumer<MessageReference> visitor) {
    Predicate<Message> none =
        each -> {
          visitor.accept(each);
          return false;
        };
    findUnstored(pagedIn -> pagedIn.forEach(visitor), none, 0);
  }

  public static boolean isUnstored(MessageReference message, long beforeSequence) {
    return !message.isPersistent() && message.getMessageId().getBrokerSequenceId() < beforeSequence;
  }

  @Override
  public QueueMessageReference getMessage(String id) {
    MessageId wanted = new MessageId(id);
    try {
      QueueMessageReference found = paged.get(wanted);
      if (found != null) {
        return found;
      }
      return Optional.ofNullable(stored.getMessage(wanted))
          .or(() ->
              findUnstored(_ -> {}, each -> each.getMessageId().equals(wanted), 0).stream()
                  .findFirst())
          .map(this::reference)
          .orElse(null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Every message that has been sent so far has a lower broker sequence number. */
  public final long nextSequence() {
    return getDestinationSequenceId();
  }

  /** Wraps a message that is not paged in. */
  public final QueueMessageReference reference(Message message) {
    message.setRegionDestination(this);
    return new IndirectMessageReference(message);
  }
}
