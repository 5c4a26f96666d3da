package io.levee.activemq.admin;

import io.levee.activemq.admin.EditTransaction.Route;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.SelectorGuard;
import io.levee.activemq.limit.BudgetedQueue;
import io.levee.activemq.lookahead.GroupOwners;
import io.levee.activemq.lookahead.Lookahead;
import io.levee.activemq.queue.Browsers;
import io.levee.activemq.schema.MessageCopies;
import io.levee.activemq.transaction.PreparedBranches;
import io.levee.leveldb.edit.Subject;
import io.levee.store.Position;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.IndirectMessageReference;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.MessageReferenceFilter;
import org.apache.activemq.broker.region.QueueMessageReference;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.cursors.PendingList;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.broker.region.group.MessageGroupMapFactory;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;

/**
 * A queue whose JMX operations reach each of its messages once. ActiveMQ's own loops end where the
 * memory does, and its copy repeats and recounts every earlier page. Its move is also a send and a
 * removal, with a commit each.
 */
final class EditableQueue extends BudgetedQueue implements Browsers.Memory {

  final QueueStoreAdapter stored;
  private final Lookahead lookahead;
  private final boolean looksAhead;
  private final Browsers browsers;

  EditableQueue(
      BrokerService broker,
      ActiveMQDestination name,
      QueueStoreAdapter stored,
      DestinationStatistics all,
      boolean looksAhead)
      throws Exception {
    super(broker, name, stored, all);
    this.stored = stored;
    this.looksAhead = looksAhead;
    this.lookahead = new Lookahead(this, paging(), stored, this::assignMessageGroup);
    this.browsers = new Browsers(this, stored, this);
    this.dispatchPendingList = lookahead.page();
  }

  @Override
  protected void pageInMessages(boolean force, int pageSize) throws Exception {
    synchronized (paging()) {
      if (looksAhead) {
        lookahead.after(force, () -> super.pageInMessages(force, pageSize));
      } else {
        super.pageInMessages(force, pageSize);
      }
    }
  }

  @Override
  public void addSubscription(ConnectionContext context, Subscription consumer) throws Exception {
    SelectorGuard.install(consumer);
    if (!browsers.add(context, consumer)) {
      super.addSubscription(context, consumer);
    }
  }

  @Override
  public void removeSubscription(ConnectionContext context, Subscription consumer, long delivered)
      throws Exception {
    if (!browsers.remove(context, consumer)) {
      super.removeSubscription(context, consumer, delivered);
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
  public boolean iterate() {
    getConsumers(); // guards their selectors
    return super.iterate();
  }

  @Override
  public MessageGroupMapFactory getMessageGroupMapFactory() {
    return GroupOwners.inPlaceOf(super.getMessageGroupMapFactory(), this);
  }

  @Override
  public void purge() throws Exception {
    if (!prepared().isEmpty()) {
      purgeHeld(_ -> true);
    }
    lookahead.withoutShortcut(super::purge);
  }

  /**
   * Purges the {@code wanted} messages that branches hold, and returns them. They stay in the store
   * until their branches end, and no rollback delivers them.
   */
  Set<Position> purgeHeld(Predicate<Position> wanted) throws IOException {
    Set<Position> purged =
        new HashSet<>(
            prepared().purgeRecovered(at -> at.destinationId() == stored.id() && wanted.test(at)));
    for (MessageReference each : pagedIn()) {
      if (each instanceof QueueMessageReference held
          && held.isAcked()
          && !held.isDropped()
          && held.getMessageId().getEntryLocator() instanceof Position at
          && wanted.test(at)) {
        removeMessage(createConnectionContext(), held);
        purged.add(at);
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

  /**
   * ActiveMQ leaves the messages that expire here in its dispatch list. A retry with the same id
   * would then be paged in without joining that list, and never be dispatched.
   */
  @Override
  public void doBrowse(List<Message> browsed, int max) {
    if (!(browsed instanceof InsertionCountList)) { // only the expiry scan discards its result
      browsers.browse(browsed, max);
      return;
    }
    super.doBrowse(browsed, max);
    Lock lock = CursorMembers.dispatchLock(this);
    lock.lock();
    try {
      PendingList undispatched = CursorMembers.undispatched(this);
      undispatched.values().stream()
          .filter(MessageReference::isDropped)
          .toList()
          .forEach(undispatched::remove);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public int copyMatchingMessages(
      ConnectionContext context, MessageReferenceFilter filter, ActiveMQDestination to, int max)
      throws Exception {
    return destination.equals(to) ? 0 : new QueueWalk(this, context, filter, max).copy(to);
  }

  @Override
  public int moveMatchingMessagesTo(
      ConnectionContext context, MessageReferenceFilter filter, ActiveMQDestination to, int max)
      throws Exception {
    return destination.equals(to)
        ? 0
        : new QueueWalk(this, context, filter, max).move(Route.FORWARDED, any -> to);
  }

  @Override
  public int removeMatchingMessages(MessageReferenceFilter filter, int max) throws Exception {
    return new QueueWalk(this, createConnectionContext(), filter, max).remove();
  }

  @Override
  public int retryMessages(ConnectionContext context, int max) throws Exception {
    return isDLQ()
        ? retry(context, (_, any) -> true, max)
        : super.retryMessages(context, max); // throws
  }

  private int retry(ConnectionContext context, MessageReferenceFilter filter, int max)
      throws Exception {
    MessageReferenceFilter withOrigin =
        (same, message) -> {
          ActiveMQDestination origin = message.getMessage().getOriginalDestination();
          return origin != null && !origin.equals(destination) && filter.evaluate(same, message);
        };
    return new QueueWalk(this, context, withOrigin, max)
        .move(Route.RETRY, Message::getOriginalDestination);
  }

  /** This is how JMX retries one message. */
  @Override
  public boolean moveMessageTo(
      ConnectionContext context, QueueMessageReference message, ActiveMQDestination to)
      throws Exception {
    String id = message.getMessageId().toString();
    if (!to.equals(message.getMessage().getOriginalDestination())) {
      return moveMessageTo(context, id, to);
    }
    Optional<String> obstacle = new MessageCopies(stored.gate()).whyNotRetry(message.getMessage());
    if (obstacle.isPresent()) {
      throw new JMSException("Cannot retry %s: %s.".formatted(id, obstacle.get()));
    }
    return retry(context, createMessageIdFilter(id), 1) > 0;
  }

  @Override
  public QueueMessageReference getMessage(String id) {
    QueueMessageReference found = super.getMessage(id);
    if (found != null) {
      return found;
    }
    MessageId wanted = new MessageId(id);
    try {
      return Optional.ofNullable(stored.getMessage(wanted))
          .or(() -> findNonPersistent(wanted))
          .map(this::reference)
          .orElse(null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** ActiveMQ searches only one of the cursor's two parts. */
  private Optional<Message> findNonPersistent(MessageId id) {
    return messages instanceof StoreQueueCursor both
        ? find(both.getNonPersistent(), message -> message.getMessageId().equals(id), 0).stream()
            .findFirst()
        : Optional.empty();
  }

  /** Counts the non-persistent messages that have been sent so far. */
  Subject.Unstored countUnstored() {
    long end = nextSequence();
    AtomicInteger count = new AtomicInteger();
    Consumer<MessageReference> counter = each -> count.addAndGet(isUnstored(each, end) ? 1 : 0);
    synchronized (paging()) {
      pagedIn().stream().filter(each -> !each.isDropped()).forEach(counter);
      find(
          unstored(),
          each -> {
            counter.accept(each);
            return false; // they need not fit into the heap
          },
          0);
    }
    return new Subject.Unstored(count.get(), end);
  }

  static boolean isUnstored(MessageReference message, long beforeSequence) {
    return !message.isPersistent() && message.getMessageId().getBrokerSequenceId() < beforeSequence;
  }

  @Override
  public PendingMessageCursor unstored() {
    return messages instanceof StoreQueueCursor both ? both.getNonPersistent() : messages;
  }

  /** As {@link CursorScan#find}, for a part of this queue's cursor. */
  @Override
  public List<Message> find(PendingMessageCursor part, Predicate<Message> wanted, long bytes) {
    return locked(CursorMembers.cursorLock(this), () -> CursorScan.find(part, wanted, bytes));
  }

  @Override
  public MessageReference pagedIn(MessageId id) {
    return locked(CursorMembers.pagedInLock(this), () -> CursorMembers.pagedIn(this).get(id));
  }

  @Override
  public List<MessageReference> pagedIn() {
    synchronized (paging()) {
      return locked(
          CursorMembers.pagedInLock(this), () -> List.copyOf(CursorMembers.pagedIn(this).values()));
    }
  }

  /** Returns how many bytes a walk may hold now. The broker does not count them. */
  long roomForMatches() {
    long limit = brokerService.getSystemUsage().getMemoryUsage().getLimit();
    long free = stored.session().memory().ceiling().freeBytes(memoryUsage);
    return Math.clamp(free, limit / 128, limit / 8);
  }

  /** Every message that has been sent so far has a lower broker sequence number. */
  @Override
  public long nextSequence() {
    return getDestinationSequenceId();
  }

  QueueMessageReference reference(Message message) {
    message.setRegionDestination(this);
    return new IndirectMessageReference(message);
  }

  private static <T> T locked(Lock lock, Supplier<T> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }
}
