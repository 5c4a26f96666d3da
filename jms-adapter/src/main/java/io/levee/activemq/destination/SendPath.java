package io.levee.activemq.destination;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.limit.CommitPart;
import io.levee.activemq.limit.RefusalReports;
import io.levee.activemq.scheduler.FiredJob;
import io.levee.activemq.schema.JmsMessages;
import io.levee.activemq.transaction.BrokerTransaction;
import io.levee.activemq.transaction.PostponableSend;
import io.levee.store.CommitDurability;
import io.levee.store.Content;
import io.levee.store.Message.Inline;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.Receipt.Outcome;
import io.levee.store.Receipt.Status;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.SuppressReplyException;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.store.IndexListener;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;

/**
 * Stores the messages that are sent to one destination. Every send enters at {@link #send}, and
 * {@link #route} decides how it is committed: by the time the call returns, with its JMS
 * transaction, or later as a {@link PendingSend}. Decisions 026 and 030 give the reasons.
 */
public final class SendPath {

  /** When the calling destination is able to dispatch the message. */
  public enum Dispatch {
    /** Once the store has announced it. */
    AFTER_STORE,
    /** At once, from a queue's cache. The producer's reply waits for the pending send. */
    FROM_CACHE,
    /** When the pending send is done. A topic waits for it outside its lock. */
    AFTER_WAIT
  }

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  /** A larger body is streamed into the store first. A smaller one may never need a write. */
  private static final int MAX_CONCURRENT_BYTES = 4 << 20;

  /** Below the size from which a body is streamed ahead and would need cleaning up. */
  private static final int MAX_SUBMITTED_BYTES = 256 << 10;

  /** Beyond this a pipelined send waits for its commit. Flow control does not see these bytes. */
  private static final long PIPELINE_BYTES = 2 << 20;

  /**
   * After this many consecutive sends by one producer, it commits on its own thread, which is
   * faster when there is no sync to share.
   */
  private static final int SENDS_UNTIL_ALONE = 8;

  /** A cursor update takes the queue's locks, for which the committing thread must not wait. */
  static final Executor UPDATERS =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("levee-cursor-update").factory());

  private final DestinationStore store;
  private final StoreSession session;
  private final Set<MessageId> beingSent = ConcurrentHashMap.newKeySet();
  private final AtomicLong pipelinedBytes = new AtomicLong();
  private final AtomicBoolean updateScheduled = new AtomicBoolean();
  private final Lock updating = new ReentrantLock();
  private volatile long lastAnnounced;
  private ProducerId lastProducer; // guarded by the topic's lock, like the next field
  private int sendsInARow;

  SendPath(DestinationStore store) {
    this.store = store;
    this.session = store.session();
  }

  /** The highest sequence that the queue has been told of. */
  long lastAnnounced() {
    return lastAnnounced;
  }

  /**
   * Stores a message.
   *
   * @param also runs in the same store transaction; only with {@link Dispatch#AFTER_STORE} on a
   *     topic
   * @return the send, if the caller has to wait for it
   */
  public Optional<PendingSend> send(
      ConnectionContext context,
      Message message,
      Dispatch dispatch,
      Consumer<BrokerTransaction> also)
      throws IOException {
    // A client can reconnect and resend while a full queue holds its first attempt back. Only
    // one of the two may be dispatched first; the store then decides which is the duplicate.
    MessageId id = message.getMessageId();
    boolean first =
        dispatch == Dispatch.FROM_CACHE && isConcurrencyOn(message) && beingSent.add(id);
    Optional<PendingSend> pending = Optional.empty();
    try {
      PostponableSend.requireOpenTransaction(context);
      pending = route(context, message, first, dispatch, also);
      return pending;
    } catch (IOException | SuppressReplyException e) {
      RefusalReports.reportIfDeferred(context, message, e);
      throw e;
    } finally {
      if (first) {
        pending.ifPresentOrElse(
            send -> send.whenDone(failure -> beingSent.remove(id)), () -> beingSent.remove(id));
      }
    }
  }

  /** The one decision point. The first case that applies wins. */
  private Optional<PendingSend> route(
      ConnectionContext context,
      Message message,
      boolean canDispatchFirst,
      Dispatch dispatch,
      Consumer<BrokerTransaction> also)
      throws IOException {
    boolean sharesSync = dispatch == Dispatch.AFTER_WAIT && !isAlone(message.getProducerId());
    Optional<FiredJob> job = FiredJob.of(context, message);
    if (context instanceof DeadLetterSends.Context letter
        && (job.isEmpty() || letter.sends.isOpen())) {
      storeDeadLetter(letter, message, also);
    } else if (job.isPresent()) {
      storeScheduled(job.get(), context, message, also);
    } else if (canDispatchFirst && willBeAccepted(context, message)) {
      return storeConcurrently(context, message);
    } else if (sharesSync && message.isResponseRequired() && isSmall(message) && store.isNeeded()) {
      return submit(context, message);
    } else if (store.getIndexListener() instanceof Queue queue && mayPipeline(context, message)) {
      submit(context, message).ifPresent(send -> pipeline(queue, context, message, send));
    } else {
      store(message.getTransactionId(), requested(message), context, message, also);
    }
    return Optional.empty();
  }

  /** Stores a message at once, although it may still name the transaction that sent it. */
  void storeOutsideTransaction(Message message) throws IOException {
    store(null, requested(message), null, message, tx -> {});
  }

  // Commit before returning, or with a JMS transaction.

  /** Adds a message to {@code transaction}, or commits it now if that is null. */
  private void store(
      TransactionId transaction,
      CommitDurability durability,
      ConnectionContext context,
      Message message,
      Consumer<BrokerTransaction> also)
      throws IOException {
    if (store.isNeeded()) {
      store(transaction, durability, context, message, store.toStored(message), also);
    }
  }

  private void store(
      TransactionId transaction,
      CommitDurability durability,
      ConnectionContext context,
      Message message,
      io.levee.store.Message stored,
      Consumer<BrokerTransaction> also)
      throws IOException {
    Consumer<Outcome> announcement = outcome -> announce(context, message, outcome);
    Consumer<BrokerTransaction> add =
        tx -> tx.add(store, message.getMessageId(), stored, announcement);
    session.transactions().perform(transaction, durability, add.andThen(also));
  }

  /** Tells the broker where {@code message} was stored. Runs on the store's committing thread. */
  private void announce(ConnectionContext context, Message message, Outcome outcome) {
    MessageId id = message.getMessageId();
    outcome.position().ifPresent(id::setEntryLocator);
    // A prepared branch omits duplicates, so its commit does not report them as applied.
    if (outcome.status() == Status.APPLIED) {
      long sequence = outcome.position().orElseThrow().sequence();
      id.setFutureOrSequenceLong(sequence);
      lastAnnounced = sequence;
      tellQueue(context, message);
    } else {
      announceDuplicate(context, message);
    }
  }

  private void announceDuplicate(ConnectionContext context, Message message) {
    message.getMessageId().setFutureOrSequenceLong(DestinationStore.SEQUENCE_OF_DUPLICATE);
    tellQueue(context, message); // so that it can complete the send
  }

  /** The queue adds the messages to its cursor in this order. A topic has no listener. */
  private void tellQueue(ConnectionContext context, Message message) {
    IndexListener queue = store.getIndexListener();
    if (queue != null) {
      queue.onAdd(new IndexListener.MessageContext(context, message, null));
    }
  }

  /** Stores the message of a scheduled job once, however often the job is fired. */
  private void storeScheduled(
      FiredJob job, ConnectionContext context, Message message, Consumer<BrokerTransaction> also)
      throws IOException {
    synchronized (job) {
      if (job.wasStoredIn(store.id())) {
        announceDuplicate(context, message);
        if (store.getDestination().isTopic() && context != null && context.isInTransaction()) {
          withholdFromSubscribers(context.getTransaction(), message);
        }
        return;
      }
      try {
        job.requireRoom();
        Consumer<BrokerTransaction> note =
            tx -> tx.join(more -> job.noteStoredIn(store.id(), more));
        store(message.getTransactionId(), requested(message), context, message, also.andThen(note));
        job.storedIn(store.id());
      } catch (IOException | RuntimeException e) {
        job.refused(e);
        throw e;
      }
    }
  }

  /**
   * Unlike a queue, a topic dispatches a message that its store has refused as a duplicate. So this
   * addresses it to no consumer, just before the dispatch, when all copies of it have been made.
   */
  private static void withholdFromSubscribers(Transaction transaction, Message message) {
    BrokerTransactions.afterCommit(
        transaction, () -> message.setTargetConsumerId(new ConsumerId("levee:0:0")));
  }

  // Dead letters.

  /**
   * A queue gets its dead letter after a later commit. A topic dispatches when this returns, so it
   * commits at once, and with the removal of the original.
   */
  private void storeDeadLetter(
      DeadLetterSends.Context context, Message letter, Consumer<BrokerTransaction> also)
      throws IOException {
    DeadLetterSends sends = context.sends;
    forgetEarlierVisit(letter.getRegionDestination(), letter.getMessageId());
    if (context.joined().isPresent()) {
      letter.setTransactionId(context.joined().get());
      store(letter.getTransactionId(), requested(letter), context, letter, also);
    } else if (!sends.isOpen()) {
      Consumer<BrokerTransaction> reserve = tx -> tx.join(StoreTransaction::useReserve);
      store(null, requested(letter), context, letter, also.andThen(reserve));
    } else if (store.getIndexListener() instanceof Queue queue) {
      store.beforeStoring();
      io.levee.store.Message stored = toStoredLetter(letter);
      sends.add(new QueuedDeadLetter(queue, context, letter, stored), letter.getSize());
    } else if (store.isNeeded()) {
      Consumer<BrokerTransaction> removal = tx -> tx.join(sends::write);
      store(
          null,
          CommitDurability.BUFFERED,
          context,
          letter,
          toStoredLetter(letter),
          also.andThen(removal));
      sends.ended(null);
    }
  }

  /** A streamed body cannot use the disk reserve. */
  private io.levee.store.Message toStoredLetter(Message letter) throws IOException {
    store.admit(letter);
    int streamedBytes = session.room().isThere() ? MAX_CONCURRENT_BYTES : Integer.MAX_VALUE;
    return session.messages().toStored(letter, store.laneOf(letter), streamedBytes);
  }

  /** A retry or a dead letter can return under the same id, which a cursor's audit would drop. */
  public static void forgetEarlierVisit(Message.MessageDestination target, MessageId id) {
    if (target instanceof Queue queue) {
      queue.getMessages().rollback(id);
    } else if (target instanceof Topic topic) {
      topic.getDurableTopicSubs().values().forEach(each -> each.getPending().rollback(id));
    }
  }

  private final class QueuedDeadLetter implements CommitPart {
    private final Queue queue;
    private final ConnectionContext context;
    private final Message letter;
    private final io.levee.store.Message stored;

    QueuedDeadLetter(
        Queue queue, ConnectionContext context, Message letter, io.levee.store.Message stored) {
      this.queue = queue;
      this.context = context;
      this.letter = letter;
      this.stored = stored;
    }

    /** Refuses a duplicate: that is another copy, which took the id since it was chosen. */
    @Override
    public void write(StoreTransaction transaction) {
      if (store.isRemoved()) { // a later queue of that name would not hear of the message
        throw new StoreException(
            Code.UNKNOWN_DESTINATION, store.storeDestination() + " was removed.");
      }
      int operation = transaction.size();
      transaction.enqueue(store.storeDestination(), stored, OnDuplicate.REFUSE);
      transaction.beforeVisible(
          receipt -> announce(context, letter, receipt.outcomes().get(operation)));
    }

    @Override
    public void ended(Throwable failure) {
      if (failure == null) {
        scheduleCursorUpdate(queue);
        return;
      }
      if (stored.body() instanceof Content streamed) {
        UPDATERS.execute(() -> discard(streamed));
      }
    }

    /** Gives up after a second, because the caller holds locks of its own queue. */
    @Override
    public void awaitVisible() {
      try {
        if (updating.tryLock(1, TimeUnit.SECONDS)) {
          try {
            updateCursor(queue);
          } finally {
            updating.unlock();
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void discard(Content body) {
      try {
        store.gate().run(open -> open.discardAll(List.of(body)));
      } catch (IOException e) {
        LOG.warn("Cannot delete the body of a refused dead letter; the next start does", e);
      }
    }
  }

  // Concurrent store and dispatch.

  private boolean isConcurrencyOn(Message message) {
    return session.earlyBodyBytes() >= 0
        && store.getIndexListener() != null
        && !message.isInTransaction();
  }

  /** Consumers must not see a message that the store might refuse or already have. */
  private boolean willBeAccepted(ConnectionContext context, Message message) throws IOException {
    // The same client may have sent it over another connection: before this one, or after it, if a
    // full queue has held the message for longer than its connection lasted.
    boolean mayBeResent = context.isReconnect() || context.getStopping().get();
    return session.room().isThere()
        && !removesOriginal(context)
        && !(mayBeResent && mayBeStored(message.getMessageId()));
  }

  /** A bridge, and the broker itself, remove the original once the send has returned. */
  private static boolean removesOriginal(ConnectionContext context) {
    return context.isNetworkConnection()
        || (context.getSecurityContext() != null && context.getSecurityContext().isBrokerContext());
  }

  /** The store forgets the least recently used producers, but still finds their messages. */
  private boolean mayBeStored(MessageId id) throws IOException {
    MessageIdentity identity = JmsMessages.identity(id);
    OptionalLong last = store.gate().call(open -> open.lastProducerSequence(identity.producer()));
    return (last.isPresent() && identity.sequence() <= last.getAsLong())
        || store.gate().call(open -> open.locate(store.storeDestination(), identity)).isPresent();
  }

  /** Gives the message to the queue now and delays its write, unless it turns out too large. */
  private Optional<PendingSend> storeConcurrently(ConnectionContext context, Message message)
      throws IOException {
    store.admit(message);
    store.acks().writeDeferred();
    io.levee.store.Message stored =
        session.messages().toStored(message, store.laneOf(message), MAX_CONCURRENT_BYTES);
    if (!(stored.body() instanceof Inline)
        || stored.body().size() > session.earlyBodyBytes()
        || stored.header().size() >= MAX_CONCURRENT_BYTES) {
      store(null, requested(message), context, message, stored, tx -> {});
      return Optional.empty();
    }
    MessageId id = message.getMessageId();
    StoreTransaction transaction = enqueuing(stored);
    PendingSend send = pending(message, stored, transaction);
    transaction.beforeVisible(receipt -> notePosition(id, receipt.outcomes().get(0), send));
    Runnable announce =
        () -> {
          id.setEntryLocator(send);
          id.setFutureOrSequenceLong(send.position());
          session.sends().add(id.getProducerId(), send);
          tellQueue(context, message);
        };
    if (!store.writeUnlessRemoved(() -> store.delayedWrites().add(send, announce))) {
      return Optional.empty();
    }
    if (!message.isResponseRequired()) { // the broker does not wait for it
      send.whenDone(failure -> RefusalReports.report(context, failure));
      send.endDelay();
    }
    return Optional.of(send);
  }

  /** Runs on the store's committing thread, before a page can contain the message. */
  private void notePosition(MessageId id, Outcome outcome, PendingSend send) {
    if (outcome.status() != Status.APPLIED) {
      id.setFutureOrSequenceLong(DestinationStore.SEQUENCE_OF_DUPLICATE);
      send.cancelPosition(); // its acknowledgement must not remove the stored original
      return;
    }
    store.delayedWrites().delay().committed(send.commitNanos());
    if (!send.isConsumed()) {
      store.delayedWrites().delay().stored();
    }
    Position position = outcome.position().orElseThrow();
    lastAnnounced = position.sequence();
    id.setEntryLocator(position);
    id.setFutureOrSequenceLong(position.sequence());
    send.position().complete(position);
  }

  // Start the commit, and dispatch after it.

  /**
   * Starts a commit of only this message. The producers of a topic share syncs in this way.
   *
   * @return empty if the destination was removed
   */
  private Optional<PendingSend> submit(ConnectionContext context, Message message)
      throws IOException {
    io.levee.store.Message stored = store.toStored(message);
    StoreTransaction transaction = enqueuing(stored);
    transaction.beforeVisible(receipt -> announce(context, message, receipt.outcomes().get(0)));
    PendingSend send = pending(message, stored, transaction);
    boolean started =
        store.writeUnlessRemoved(() -> {
          store.beforeStoring();
          send.start();
        });
    return started ? Optional.of(send) : Optional.empty();
  }

  private boolean isAlone(ProducerId producer) {
    boolean same = lastProducer != null && lastProducer.equals(producer);
    sendsInARow = same ? Math.min(sendsInARow + 1, SENDS_UNTIL_ALONE) : 0;
    lastProducer = producer;
    return sendsInARow == SENDS_UNTIL_ALONE;
  }

  private boolean mayPipeline(ConnectionContext context, Message message) {
    return session.replicated()
        && !message.isResponseRequired()
        && !message.isInTransaction()
        && context != null
        && context.getConnection() != null
        && !removesOriginal(context)
        && isSmall(message)
        && pipelinedBytes.get() + message.getSize() <= PIPELINE_BYTES
        && session.room().isThere();
  }

  /** Lets the asynchronous sends of one producer share Raft round trips. */
  private void pipeline(Queue queue, ConnectionContext context, Message message, PendingSend send) {
    int bytes = message.getSize();
    pipelinedBytes.addAndGet(bytes);
    send.whenDone(failure -> {
      pipelinedBytes.addAndGet(-bytes);
      if (failure != null) {
        UPDATERS.execute(() -> reportFailure(context, message, failure));
      } else {
        scheduleCursorUpdate(queue);
      }
    });
    session.sends().add(message.getMessageId().getProducerId(), send);
  }

  private void scheduleCursorUpdate(Queue queue) {
    if (updateScheduled.compareAndSet(false, true)) {
      try {
        UPDATERS.execute(() -> updateCursor(queue));
      } catch (OutOfMemoryError e) {
        updateScheduled.set(false); // or no later send would update the cursor
        LOG.warn("Cannot update the cursor of {} before its next send", queue.getName(), e);
      }
    }
  }

  private void updateCursor(Queue queue) {
    updating.lock();
    try {
      updateScheduled.set(false);
      store.addAnnounced();
    } catch (ReflectiveOperationException e) {
      LOG.warn("Cannot add stored messages to the cursor of {}", queue.getActiveMQDestination(), e);
    } finally {
      updating.unlock();
    }
  }

  /**
   * Reports a refusal to the producer. Any other failure ends the leadership, which is logged
   * elsewhere.
   */
  private static void reportFailure(ConnectionContext context, Message message, Throwable failure) {
    if (!RefusalReports.report(context, failure)) {
      LOG.debug("{} may not have been stored", message.getMessageId(), failure);
    }
  }

  private StoreTransaction enqueuing(io.levee.store.Message stored) throws IOException {
    return store
        .gate()
        .call(open -> {
          StoreTransaction transaction = open.begin();
          transaction.enqueue(store.storeDestination(), stored, OnDuplicate.KEEP_STORED);
          return transaction;
        });
  }

  private PendingSend pending(
      Message message, io.levee.store.Message stored, StoreTransaction transaction) {
    return new PendingSend(store, stored.identity().orElseThrow(), transaction, requested(message));
  }

  private static boolean isSmall(Message message) {
    return message.getSize() <= MAX_SUBMITTED_BYTES;
  }

  private static CommitDurability requested(Message message) {
    return DestinationStore.durability(message.isResponseRequired());
  }
}
