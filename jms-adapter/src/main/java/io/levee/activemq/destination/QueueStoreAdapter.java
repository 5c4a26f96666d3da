package io.levee.activemq.destination;

import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.ReadPause;
import io.levee.activemq.destination.CursorFeed.DeliveredWatermark;
import io.levee.activemq.limit.BudgetedCursor;
import io.levee.activemq.limit.BudgetedQueue;
import io.levee.activemq.limit.Pager;
import io.levee.activemq.schema.PriorityBand;
import io.levee.store.DestinationInfo;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.AbstractStoreCursor;
import org.apache.activemq.broker.region.cursors.StoreQueueCursor;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.ListenableFuture;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.usage.MemoryUsage;
import org.slf4j.Logger;

/**
 * The message store of one queue, with the queue's read position.
 *
 * <p>The store announces each new message to the queue in sequence order, before any page can
 * contain it. A message is paged in only after the queue has processed its announcement.
 */
public final class QueueStoreAdapter extends DestinationStore {

  private static final Logger LOG = PlainLogger.of(QueueStoreAdapter.class);

  private final QueueCursor cursor;
  private final DeliveredWatermark delivered = feed().delivered();
  private final ExpiredAhead expiredAhead;
  private final ReadPause pause = new ReadPause();
  private final long sequenceAtStart;
  private boolean otherBandsUsed = true;

  public QueueStoreAdapter(ActiveMQQueue queue, DestinationInfo declared, StoreSession session) {
    super(queue, declared, session);
    cursor = session.cursors().of(declared.id());
    sequenceAtStart = declared.lastSequence();
    expiredAhead = new ExpiredAhead(this::page, cursor);
  }

  /** The queue calls this after it has chosen its cursor, and before it configures it. */
  @Override
  public void setMemoryUsage(MemoryUsage usage) {
    super.setMemoryUsage(usage);
    if (indexListener instanceof Queue queue) {
      if (queue.getMessages() != null && queue.getMessages().isRecoveryRequired() && hasDamage()) {
        // A VM or file cursor is loaded only once, so new messages would overtake the rest.
        queue.setMessages(new StoreQueueCursor(queue.createConnectionContext().getBroker(), queue));
      }
      BudgetedCursor.install(queue, session().memory());
    }
  }

  private boolean hasDamage() {
    try {
      for (PriorityBand band : PriorityBand.SERVED) {
        LaneScan scan = new LaneScan(this::page, band.lane(), 0);
        while (scan.advance(Integer.MAX_VALUE)) {
          toJms(scan.current());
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
  public void start() throws Exception {
    super.start();
    otherBandsUsed =
        isPrioritizedMessages()
            || holdsAny(PriorityBand.HIGH)
            || holdsAny(PriorityBand.LOW)
            || !session().transactions().prepared().isEmpty(); // their messages are not visible yet
    if (getMessageCount() == 0 && session().transactions().prepared().isEmpty()) {
      expiredAhead.expectNone();
    }
  }

  private boolean holdsAny(PriorityBand band) throws IOException {
    try {
      return !page(PageRequest.first(1).inLane(band.lane())).items().isEmpty();
    } catch (DamagedMessageException e) {
      return true;
    }
  }

  /** A queue without priorities uses one band, so that the setting may change between starts. */
  @Override
  public int laneOf(Message message) {
    return isPrioritizedMessages()
        ? PriorityBand.of(message.getPriority()).lane()
        : PriorityBand.DEFAULT.lane();
  }

  @Override
  public ListenableFuture<Object> asyncAddQueueMessage(
      ConnectionContext context, Message message, boolean canOptimizeHint) throws IOException {
    return asyncAddQueueMessage(context, message);
  }

  public void setShortcut(Shortcut shortcut) {
    sends().setShortcut(shortcut);
  }

  @Override
  public void addMessage(ConnectionContext context, Message message) throws IOException {
    if (sends().hasShortcutFor(message) && indexListener instanceof Queue queue) {
      Optional<PendingSend> pending =
          sends().send(context, message, SendPath.Dispatch.BY_SHORTCUT, tx -> {});
      if (pending.isPresent() && message.isResponseRequired()) {
        sends().await(pending.get(), queue);
      }
    } else {
      super.addMessage(context, message);
    }
  }

  /** The queue calls this instead of {@link #addMessage} while its cache is on. */
  @Override
  public ListenableFuture<Object> asyncAddQueueMessage(ConnectionContext context, Message message)
      throws IOException {
    SendPath.Dispatch dispatch =
        sends().hasShortcutFor(message)
            ? SendPath.Dispatch.BY_SHORTCUT
            : SendPath.Dispatch.FROM_CACHE;
    Optional<PendingSend> pending = sends().send(context, message, dispatch, tx -> {});
    return pending.isPresent() ? pending.get() : FUTURE;
  }

  /**
   * Sets the flag with which the broker marks messages that may be dispatched before they are
   * stored. Every message of the queue gets the same value: the cursor tracks the last marked and
   * the last unmarked message separately, and with a mix could resume from the older of the two.
   */
  @Override
  public void mark(Message message) {
    message.setRecievedByDFBridge(session().earlyBodyBytes() >= 0); // overrides any earlier value
    if (message.getExpiration() > 0) {
      expiredAhead.expect();
    }
  }

  /**
   * When a page holds an id that the broker's cursor has seen, the cursor skips a marked message
   * and removes an unmarked one as a duplicate. An entry that is read a second time still awaits
   * its acknowledgement and must be marked. A new entry with a known id was resent after the
   * original was consumed, and must not be, or it would be delivered after the next restart.
   */
  @Override
  public void markHandedOut(Message message) {
    message.setRecievedByDFBridge(
        delivered.covers((Position) message.getMessageId().getEntryLocator()));
  }

  @Override
  public void recoverNextMessages(int maxReturned, MessageRecoveryListener listener)
      throws Exception {
    try {
      session().memory().ceiling().page(() -> nextPage(maxReturned, listener));
    } catch (DamagedMessageException e) {
      if (!(listener instanceof AbstractStoreCursor)) {
        throw e;
      }
      synchronized (cursor) {
        pause.begin(place(e.position().orElseThrow().lane()), e, this::wake);
      }
    } catch (IOException | SuppressReplyException e) {
      if (!(listener instanceof AbstractStoreCursor) || !gate().endsWithReopening(e)) {
        throw e;
      }
      // An exception would make the queue drop what it has already taken from its cursor.
      LOG.debug("Cannot page in {} until the store is reopened", storeDestination(), e);
    }
  }

  @Override
  protected Pager pager(MessageRecoveryListener listener) {
    return indexListener instanceof Queue queue ? new Pager.OfQueue(queue) : null;
  }

  private Object place(int lane) {
    return List.of(lane, cursor.after(lane));
  }

  private void wake() {
    if (indexListener instanceof Queue queue) {
      queue.wakeup();
    }
  }

  private void nextPage(int maxReturned, MessageRecoveryListener listener) throws Exception {
    synchronized (cursor) {
      if (cursor.deferPage(this::retryPage)) {
        return;
      }
      if (pause.isActive() && cursor.hasReturned()) { // perhaps one before the damaged message
        pause.forget();
      }
      boolean cached = listener instanceof AbstractStoreCursor queue && queue.isCacheEnabled();
      // Only memory limits the page while the cache is on. Otherwise the next send would overtake
      // the messages that were left out.
      int wanted = handOutReturned(cached ? Integer.MAX_VALUE : maxReturned, cached, listener);
      if (cached) { // the cache lacks only the messages that were never announced
        handOutEach(cursor.appeared(), wanted, listener);
        return;
      }
      boolean onlyExpired = wantsOnlyExpired();
      if (onlyExpired && wanted > 0 && indexListener instanceof Queue queue) {
        long dequeues = queue.getDestinationStatistics().getDequeues().getCount();
        wanted = pause.isActive() ? wanted : expiredCount(wanted, dequeues);
      }
      for (PriorityBand band : PriorityBand.SERVED) {
        if (wanted > 0 && (otherBandsUsed || band == PriorityBand.DEFAULT)) {
          wanted = handOutEach(cursor.missed(band.lane()), wanted, listener);
          wanted = pageIn(band.lane(), wanted, onlyExpired, listener);
        }
      }
    }
  }

  private int expiredCount(int wanted, long dequeues) throws IOException {
    try {
      return expiredAhead.count(wanted, dequeues);
    } catch (DamagedMessageException e) {
      return wanted; // the page ends there too
    }
  }

  private boolean wantsOnlyExpired() {
    return indexListener instanceof BudgetedQueue queue
        && queue.wantsOnlyExpired()
        && !cursor.appeared().hasNext();
  }

  /** A failure here must not become the result of the branch that paused the queue. */
  private void retryPage() {
    if (indexListener instanceof Queue queue) {
      try {
        queue.clearPendingMessages(0);
      } catch (RuntimeException e) {
        LOG.warn(
            "Cannot page in {} now. The queue retries at its next dispatch.", getDestination(), e);
      }
    }
  }

  /**
   * Dispatches the messages that a rollback returned and no page will contain. Returns how many
   * more the queue wants.
   */
  private int handOutReturned(int wanted, boolean cached, MessageRecoveryListener listener)
      throws Exception {
    int left = wanted;
    while (left > 0) {
      Optional<Position> next = cursor.nextReturned(cached);
      if (next.isEmpty()) {
        return left;
      }
      try {
        left = handOutOne(next.get(), left, listener);
      } catch (IOException | SuppressReplyException e) {
        cursor.returnAgain(next.get());
        throw e;
      }
    }
    return left;
  }

  private int handOutEach(
      Iterator<Position> positions, int wanted, MessageRecoveryListener listener) throws Exception {
    int left = wanted;
    while (left > 0 && positions.hasNext()) {
      left = handOutOne(positions.next(), left, listener);
    }
    return left;
  }

  /** Dispatches a message outside a page, and returns how many more the queue wants. */
  private int handOutOne(Position position, int wanted, MessageRecoveryListener listener)
      throws Exception {
    Optional<StoredMessage> stored = read(position);
    if (stored.isEmpty() || cursor.isClaimed(position)) { // deleted, or a commit is still running
      return wanted;
    }
    delivered.raise(position);
    handOut(stored.get(), listener);
    cursor.found(position);
    return listener.hasSpace() && listener.canRecoveryNextMessage() ? wanted - 1 : 0;
  }

  private Optional<StoredMessage> read(Position position) throws IOException {
    try {
      return read(store -> store.read(position));
    } catch (DamagedMessageException e) {
      if (gate().setAsideIn(id()).contains(position)) { // while a branch held it
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Pages in up to {@code wanted} messages of a lane, and returns how many more the queue wants.
   */
  private int pageIn(int lane, int wanted, boolean onlyExpired, MessageRecoveryListener listener)
      throws Exception {
    if (pause.isActive() && pause.isAt(place(lane))) {
      return 0;
    }
    LaneScan scan = new LaneScan(this::page, lane, cursor.after(lane));
    int left = wanted;
    while (left > 0 && scan.advance(listener.canRecoveryNextMessage() ? left : 1)) {
      StoredMessage stored = scan.current();
      long sequence = stored.position().sequence();
      // Check after reading the page: every message in it has been announced by then.
      if (!feed().mayPageIn(sequence)) {
        return left;
      }
      // The queue's own audit forgets old ids, and would dead-letter a second copy.
      boolean taken =
          !cursor.wasFound(stored.position())
              && !cursor.isClaimed(stored.position())
              && !acks().awaitsLetter(stored.position())
              && handOut(stored, listener);
      delivered.raise(stored.position());
      cursor.advance(stored.position());
      if (!listener.canRecoveryNextMessage() || (!onlyExpired && wantsOnlyExpired())) {
        return 0;
      }
      left = taken ? left - 1 : left;
    }
    return left;
  }

  /** The highest sequence that the queue has counted, or has been told of. */
  public long lastKnownSequence() {
    return Math.max(sequenceAtStart, Math.max(delivered.highest(), cursor.lastAppeared()));
  }

  /** As {@link QueueCursor#claim}. The caller holds the lock of the queue's cursor. */
  public boolean claimUnpaged(Position position, boolean cached) {
    try {
      return isInCursor(position)
          && (!cursor.mayHaveForgotten(position) || isStored(position))
          && cursor.claim(position, cached);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public QueueCursor cursor() {
    return cursor;
  }

  /** Whether the queue has counted the message at {@code position}, and all before it. */
  public boolean isInCursor(Position position) {
    return feed().mayPageIn(position.sequence());
  }

  /** As {@link CursorFeed#awaitsCursor}. It holds while the caller has the cursor's lock. */
  public boolean awaitsCursor(Position position) {
    return feed().awaitsCursor(position.sequence());
  }

  /** Changes with each send that {@link #lastKnownSequence} may not cover yet. */
  public long unstoredSends() {
    return feed().unstoredSends();
  }

  /** Whether messages can be in another lane than that of the default priority. */
  public boolean usesOtherBands() {
    return otherBandsUsed;
  }

  /** Bounds the cursor's record of the messages that were dispatched before their turn. */
  public void forgetConsumed() throws IOException {
    List<Position> taken = cursor.takenToCheck();
    List<Position> removed = new ArrayList<>();
    for (Position position : taken) {
      if (!isStored(position)) {
        removed.add(position);
      }
    }
    if (!taken.isEmpty()) {
      cursor.forgetTaken(removed);
    }
  }

  private boolean isStored(Position position) throws IOException {
    try {
      return read(store -> store.read(position)).isPresent();
    } catch (DamagedMessageException e) {
      return true;
    }
  }

  /** As {@link QueueCursor#endClaim}. */
  public void endClaim(Position position, boolean back) {
    cursor.endClaim(position, back);
  }

  @Override
  public void resetBatching() {
    delivered.raiseToLastAnnounced();
    cursor.reset();
    pause.forget();
  }

  /**
   * Moves the cursor to after {@code last}. A duplicate does not move it: it has no sequence, and
   * its negative value must not be read as the head of the queue.
   */
  @Override
  public void setBatch(MessageId last) {
    if (last.getFutureOrSequenceLong() instanceof Long sequence && sequence >= 0) {
      cursor.set(feed().resumeAfter(sequence));
    } else {
      delivered.raiseToLastAnnounced();
    }
  }

  /** Queues ignore the type, and the broker's enum has no value for another store. */
  @Override
  public StoreType getType() {
    return StoreType.KAHADB;
  }
}
