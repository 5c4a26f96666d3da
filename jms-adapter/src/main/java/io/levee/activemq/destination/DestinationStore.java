package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.DamagedMessageException;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.RemovalLocks;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.MemoryCeiling;
import io.levee.activemq.limit.Pager;
import io.levee.activemq.limit.QuotaCap;
import io.levee.activemq.schema.HeaderIds;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.schema.PriorityBand;
import io.levee.activemq.transaction.SendTarget;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.PlainText;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.MessageReference;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.store.AbstractMessageStore;
import org.apache.activemq.store.MessageRecoveryContext;
import org.apache.activemq.store.MessageRecoveryListener;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.MessageStoreStatistics;
import org.apache.activemq.store.ProxyTopicMessageStore;
import org.apache.activemq.usage.MemoryUsage;
import org.slf4j.Logger;

/**
 * The broker's {@code MessageStore} for one destination, as far as queues and topics share it.
 * Reads are done here, and writes by {@link SendPath} and {@link AckPath}.
 */
@SuppressWarnings("this-escape") // its parts call back only after construction
public abstract class DestinationStore extends AbstractMessageStore implements SendTarget {

  /** A write that names the destination. */
  public interface Write {
    void run() throws IOException;
  }

  /** The sequence assigned to a duplicate, which tells the broker not to dispatch it. */
  public static final long SEQUENCE_OF_DUPLICATE = -1L;

  /** The data locator of a browser's copy, which is no delivery. */
  public static final Object BROWSED = new Object();

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  protected static final Page<StoredMessage> NOTHING = new Page<>(List.of(), false);

  private final DestinationInfo declared;
  private final StoreSession session;
  private volatile MemoryUsage memoryUsage;
  private final CommitsInFlight inFlight;
  private final DelayedWrites delayedWrites;
  private final SendPath sends;
  private final AckPath acks;
  private final Renumbering renumbering = new Renumbering();
  private final MessageStoreStatistics statistics = new LiveStatistics(this::figuresIfAny);
  private final AtomicBoolean skipWasLogged = new AtomicBoolean();
  private volatile boolean removed;
  private volatile boolean refusesWrites;

  public DestinationStore(
      ActiveMQDestination destination, DestinationInfo declared, StoreSession session) {
    super(destination);
    this.declared = declared;
    this.session = session;
    this.inFlight = new CommitsInFlight(session.gate());
    this.delayedWrites = new DelayedWrites(inFlight);
    this.sends = new SendPath(this);
    this.acks = new AckPath(this, inFlight);
  }

  /** The store of a message in the broker's memory; null if no store of the adapter can have it. */
  public static DestinationStore of(MessageReference message) {
    MessageStore store =
        message.isPersistent() && message.getRegionDestination() instanceof BaseDestination region
            ? region.getMessageStore()
            : null;
    if (store instanceof ProxyTopicMessageStore logged) {
      store = logged.getDelegate();
    }
    return store instanceof DestinationStore own ? own : null;
  }

  /** Whether a new message could ever be consumed. If not, it is not stored. */
  public boolean isNeeded() throws IOException {
    return true;
  }

  /** The lane for a new message. */
  public abstract int laneOf(Message message);

  /** As {@link QueueStoreAdapter.Reader#addAnnounced}. A topic announces nothing. */
  void addAnnounced() throws ReflectiveOperationException {}

  /**
   * Submits waiting removals and delayed sends, so that the messages which the queue already has
   * are stored first.
   */
  @Override
  public final void beforeStoring() {
    acks.writeDeferred();
    delayedWrites.startAll();
  }

  @Override
  public final Destination storeDestination() {
    return declared.destination();
  }

  public final int id() {
    return declared.id();
  }

  public final StoreSession session() {
    return session;
  }

  protected final SendPath sends() {
    return sends;
  }

  public final AckPath acks() {
    return acks;
  }

  final DelayedWrites delayedWrites() {
    return delayedWrites;
  }

  /** Runs a query after all earlier sends and acknowledgements of this destination are written. */
  public final <T> T read(Function<io.levee.store.MessageStore, T> question) throws IOException {
    delayedWrites.startAll();
    acks.writeDropped();
    return inFlight.call(question);
  }

  /** Like {@link #read}, for a query by name, which a later destination may have taken. */
  protected final <T> T readByName(Function<io.levee.store.MessageStore, T> question, T whenRemoved)
      throws IOException {
    return locked(() -> removed ? whenRemoved : read(question));
  }

  /** Runs {@code write} before any removal of this destination, or not at all and returns false. */
  public final boolean writeUnlessRemoved(Write write) throws IOException {
    return locked(() -> {
      if (skipsWrites()) {
        return false;
      }
      write.run();
      return true;
    });
  }

  private <T> T locked(RemovalLocks.Step<T, IOException> step) throws IOException {
    return gate().removalLocks().using(Set.of(storeDestination()), false, step);
  }

  @Override
  public final boolean skipsWrites() {
    if (refusesWrites) {
      throw new StoreException(
          StoreException.Code.UNKNOWN_DESTINATION,
          "An operator has just removed " + storeDestination() + ". Send the message again.");
    }
    if (removed && !skipWasLogged.getAndSet(true)) {
      LOG.warn(
          "{} was removed while in use. Its unfinished sends and acknowledgements are left out.",
          storeDestination());
    }
    return removed;
  }

  public final boolean isRemoved() {
    return removed;
  }

  /** Removes the destination from the store, after the writes that it has already accepted. */
  public final void remove() throws IOException {
    gate()
        .removalLocks()
        .removingFromStore(
            storeDestination(),
            () -> {
              if (!removed) {
                read(store -> store.remove(storeDestination()));
                removed = true;
              }
              return null;
            });
  }

  /**
   * Runs a {@code removal} that may decline, and returns its result. After it, a send that was
   * under way fails, because its producer must not take it for stored.
   */
  public final boolean removeWith(Function<io.levee.store.MessageStore, Boolean> removal)
      throws IOException {
    return gate()
        .removalLocks()
        .removingFromStore(
            storeDestination(),
            () -> {
              if (!removed && read(removal)) {
                refusesWrites = true;
                removed = true;
              }
              return removed;
            });
  }

  public final StoreGate gate() {
    return session.gate();
  }

  @Override
  public void addMessage(ConnectionContext context, Message message) throws IOException {
    sends.send(context, message, SendPath.Dispatch.AFTER_STORE, tx -> {});
  }

  /** Checks the size of {@code message} and converts it to its stored form. */
  public final io.levee.store.Message toStored(Message message) throws IOException {
    admit(message);
    return session.messages().toStored(message, laneOf(message));
  }

  /** Checks the size of {@code message} and makes it ready for marshalling. */
  final void admit(Message message) throws IOException {
    session.limits().requireSize(message);
    session.sequence().cover(message.getMessageId());
    QuotaCap.countSend(storeDestination(), message.getSize());
  }

  @Override
  public final Message getMessage(MessageId id) throws IOException {
    Optional<StoredMessage> stored = find(id);
    return stored.isEmpty() ? null : toJms(stored.get()).orElse(null);
  }

  @Override
  public final void removeMessage(ConnectionContext context, MessageAck ack) throws IOException {
    acks.remove(ack);
  }

  @Override
  public final void updateMessage(Message message) throws IOException {
    if (BROWSED.equals(message.getMessageId().getDataLocator())) {
      return; // persistJMSRedelivered would flag it
    }
    Optional<StoredMessage> stored = find(message.getMessageId());
    if (stored.isEmpty()) {
      if (!wasStored(message.getMessageId())) {
        // Store it outside the transaction that sent it, whose id the message still carries.
        sends.storeOutsideTransaction(message);
      }
      return;
    }
    Bytes header = session.messages().headerFor(stored.get(), message);
    Position position = stored.get().position();
    session
        .transactions()
        .perform(null, CommitDurability.SYNC, tx -> tx.updateHeader(position, header));
  }

  /**
   * Whether the message was stored here. If so and it is missing now, it was removed and must not
   * be stored again.
   */
  private boolean wasStored(MessageId id) {
    return pendingSend(id).isPresent() || hasPositionHere(id);
  }

  /**
   * Returns the pending send of a message that was dispatched before it got a position in this
   * destination.
   */
  public final Optional<PendingSend> pendingSend(MessageId id) {
    return id.getEntryLocator() instanceof PendingSend send && send.isFor(storeDestination())
        ? Optional.of(send)
        : Optional.empty();
  }

  /** Whether the commit that stored {@code id} in this destination has been written. */
  final boolean hasPositionHere(MessageId id) {
    return id.getEntryLocator() instanceof Position position
        && position.destinationId() == declared.id();
  }

  /** The broker calls this only when it removes the destination. */
  @Override
  public final void removeAllMessages(ConnectionContext context) throws IOException {
    remove();
  }

  @Override
  public final void recover(MessageRecoveryListener listener) throws Exception {
    // A topic collects what it browses in a list, which the broker does not count.
    long free =
        listener.getClass().getNestHost() == Topic.class
            ? session.memory().ceiling().freeBytes(memoryUsage)
            : Long.MAX_VALUE;
    try {
      for (int lane = 0; lane < declared.options().lanes(); lane++) {
        LaneScan scan = new LaneScan(this::page, lane, 0);
        while (free >= 0 && listener.hasSpace() && scan.advance(Integer.MAX_VALUE)) {
          free -= scan.current().countedBytes();
          handOut(scan.current(), listener);
        }
      }
    } catch (DamagedMessageException e) {
      if (getDestination().isQueue()) {
        throw e;
      }
      LOG.debug("A browse or expiry scan of {} ends early", storeDestination(), e);
    }
  }

  /**
   * Recovers a range of messages without moving any cursor if the context asks for an isolated
   * cursor, and otherwise the next page. There is no {@code @Override} because ActiveMQ 6.1 neither
   * declares nor calls this method. ActiveMQ 5.19.7 has only the deprecated name of the cursor
   * option.
   */
  @SuppressWarnings({"MissingOverride", "removal"})
  public final void recoverMessages(MessageRecoveryContext wanted) throws Exception {
    if (wanted.isUseDedicatedCursor()) {
      new RangeRecovery(this, wanted).handOut(declared.options().lanes());
    } else {
      recoverNextMessages(wanted.getMaxMessageCountReturned(), wanted);
    }
  }

  /** The message's position as in {@code levee browse}, its destination and its id. */
  private String describe(StoredMessage stored) {
    String lane = declared.options().lanes() > 1 ? stored.position().lane() + "/" : "";
    String id = HeaderIds.messageId(stored.header()).map(known -> " (id " + known + ")").orElse("");
    return PlainText.of(lane + stored.position().sequence() + " of " + storeDestination() + id);
  }

  /**
   * Passes a message to {@code listener}, unless it was removed meanwhile or is unreadable and may
   * be skipped.
   *
   * @return whether the listener accepted it
   */
  public final boolean handOut(StoredMessage stored, MessageRecoveryListener listener)
      throws Exception {
    return handOut(stored, listener, message -> true);
  }

  /** The same, for a message that {@code wanted} accepts. */
  protected final boolean handOut(
      StoredMessage stored, MessageRecoveryListener listener, Predicate<Message> wanted)
      throws Exception {
    try (var memory = reservation(stored, listener)) {
      if (!isInMemory(stored.position())) {
        memory.acquire();
      }
      Message message = toJms(stored).orElse(null);
      if (message == null) {
        return false;
      }
      PriorityBand band =
          isPrioritizedMessages() ? PriorityBand.of(message.getPriority()) : PriorityBand.DEFAULT;
      renumbering.apply(listener, message.getMessageId(), band, stored.position().sequence());
      if (!wanted.test(message)) {
        return false;
      }
      Message copy = share(message, listener);
      if (copy.getReferenceCount() == 0) {
        memory.acquire();
      }
      memory.usedBy(copy);
      return offer(copy, listener);
    }
  }

  /** Returns the memory that the cursor {@code listener} has to acquire for {@code stored}. */
  public final MemoryCeiling.Reservation reservation(
      StoredMessage stored, MessageRecoveryListener listener) {
    Pager pager = MemoryCeiling.covers(listener, memoryUsage, stored) ? pager(listener) : null;
    return session.memory().ceiling().reservation(pager, stored);
  }

  /** Returns the owner of the broker's cursor {@code listener}, or null if it is unknown. */
  protected abstract Pager pager(MessageRecoveryListener listener);

  /** Whether {@link #share} has a copy of the message that the broker already counts. */
  protected boolean isInMemory(Position position) {
    return false;
  }

  /** Returns {@code read}, or an equal copy that other cursors have. */
  protected Message share(Message read, MessageRecoveryListener listener) {
    return read;
  }

  @Override
  public void setMemoryUsage(MemoryUsage usage) {
    memoryUsage = usage;
    session.memory().watch(usage);
  }

  /** The destination's usage, or null without a broker. */
  protected final MemoryUsage memoryUsage() {
    return memoryUsage;
  }

  /** Returns empty if the message was removed meanwhile, or is unreadable and may be skipped. */
  public final Optional<Message> toJms(StoredMessage stored) throws IOException {
    try {
      return session.messages().toJms(stored);
    } catch (IOException | RuntimeException e) {
      gate().unreadable(stored.position(), describe(stored), e);
      return Optional.empty();
    }
  }

  /** Offers a message from the store to {@code listener}, and returns whether it took it. */
  protected boolean offer(Message message, MessageRecoveryListener listener) throws Exception {
    return listener.recoverMessage(message);
  }

  public final Page<StoredMessage> page(PageRequest request) throws IOException {
    return readByName(store -> browse(store, request), NOTHING);
  }

  /** Does not wait for pending writes, so the page may have messages that are acknowledged. */
  public final Page<StoredMessage> stalePage(PageRequest request) throws IOException {
    return locked(() -> removed ? NOTHING : gate().call(store -> browse(store, request)));
  }

  private Page<StoredMessage> browse(io.levee.store.MessageStore store, PageRequest request) {
    return store.find(storeDestination()).isEmpty()
        ? NOTHING
        : store.browse(storeDestination(), request);
  }

  /**
   * Returns a message's position: from its id's entry locator, or else by looking up its identity
   * in the store.
   */
  public final Optional<Position> locate(MessageId id) throws IOException {
    Optional<PendingSend> unstored = pendingSend(id);
    if (unstored.isPresent()) {
      return unstored.get().awaitPosition();
    }
    if (id.getEntryLocator() instanceof Position position
        && position.destinationId() == declared.id()) {
      return Optional.of(position);
    }
    return readByName(
        store -> store.locate(storeDestination(), JmsMessages.identity(id)), Optional.empty());
  }

  private Optional<StoredMessage> find(MessageId id) throws IOException {
    Optional<Position> position = locate(id);
    return position.isEmpty() ? Optional.empty() : read(store -> store.read(position.get()));
  }

  /** Excludes the messages that prepared branches hold or that are set aside. */
  @Override
  public final int getMessageCount() throws IOException {
    DestinationInfo figures = figures();
    return asInt(figures.messageCount() - figures.heldCount() - gate().setAsideIn(id()).size());
  }

  /** How many of the messages that a subscription waits for are set aside. */
  protected final long setAsideFor(Bytes subscription) throws IOException {
    List<Position> aside = gate().setAsideIn(id());
    return gate()
        .call(store ->
            aside.stream()
                .filter(at ->
                    store
                        .subscriptions()
                        .isPending(storeDestination(), subscription, at.sequence()))
                .count());
  }

  /**
   * Clamps a count to a non-negative {@code int}, so that the broker also starts with a larger
   * backlog. A count can be negative while a branch commits, because its messages are removed
   * before its holds are released.
   */
  public static int asInt(long count) {
    return (int) Math.max(0, Math.min(count, Integer.MAX_VALUE));
  }

  @Override
  public final long getMessageSize() throws IOException {
    DestinationInfo figures = figures();
    return figures.messageBytes() - figures.heldBytes();
  }

  @Override
  public final MessageStoreStatistics getMessageStoreStatistics() {
    return statistics;
  }

  private DestinationInfo figures() throws IOException {
    return readByName(store -> store.find(storeDestination()), Optional.<DestinationInfo>empty())
        .orElseGet(this::noFigures);
  }

  /**
   * Returns empty if the store is unavailable. Statistics need not report that failure, because
   * sends and acknowledgements do.
   */
  private Optional<DestinationInfo> figuresIfAny() {
    try {
      return Optional.of(figures());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private DestinationInfo noFigures() {
    return new DestinationInfo(
        storeDestination(), declared.id(), declared.options(), 0, 0, 0, 0, 0, 0, 0);
  }

  /**
   * A synchronous request gets its reply after the fsync. Any other is only written to the
   * operating system.
   */
  public static CommitDurability durability(boolean responseRequired) {
    return responseRequired ? CommitDurability.SYNC : CommitDurability.BUFFERED;
  }

  @Override
  public String toString() {
    return getClass().getSimpleName() + "[" + storeDestination() + "]";
  }
}
