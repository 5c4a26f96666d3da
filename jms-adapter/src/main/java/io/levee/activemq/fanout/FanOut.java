package io.levee.activemq.fanout;

import io.levee.activemq.access.Sender;
import io.levee.activemq.host.ReplyInterceptor;
import io.levee.activemq.limit.DerivedContext;
import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.limit.ReportedSize;
import io.levee.activemq.limit.StoreQuotas;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.Response;
import org.apache.activemq.transaction.Transaction;
import org.apache.activemq.usage.SystemUsage;

/**
 * One attempt to send a message to all of its destinations in one transaction. If a destination is
 * full, the attempt is rolled back: copies that waited uncommitted would hold the memory that they
 * wait for. A full queue whose copy may be dropped is left out once its timeout has passed.
 */
final class FanOut {

  /** What a destination at its memory limit does with its copy. */
  enum WhenFull {
    /** It applies flow control as to a synchronous send, and reports when it has room. */
    POSTPONE,
    /** It fails the attempt at once. */
    GIVE_UP,
    /** It accepts the copy, because the send has already waited for room. */
    ACCEPT,
    /**
     * It fails the attempt, and neither refuses nor drops the copy: the earlier sends of the same
     * transaction may be what fills it.
     */
    SEND_ALONE
  }

  private final SystemUsage usage;
  private final WhenFull whenFull;
  private final FanOutTransaction transaction;
  private final PostponedCopies postponed;
  private final StalledQueues stalled;
  private final long sinceMillis;
  private final boolean brokerWasFull;
  private volatile boolean persistent;
  private volatile boolean full;

  FanOut(
      BrokerService broker,
      FanOutTransaction transaction,
      WhenFull whenFull,
      StalledQueues stalled,
      long sinceMillis) {
    this.stalled = stalled;
    this.sinceMillis = sinceMillis;
    this.usage = broker.getProducerSystemUsage();
    this.whenFull = whenFull;
    this.transaction = transaction;
    this.postponed = new PostponedCopies(broker, stalled);
    this.brokerWasFull = usage.getMemoryUsage().isFull();
  }

  /**
   * Sends {@code original} through {@code next}, and leaves the message and the exchange unchanged.
   *
   * @return true if every destination has the message, false if none has it because one is full
   */
  boolean send(Broker next, ProducerBrokerExchange producer, Message original) throws Exception {
    try {
      if (stage(next::send, producer, original)) {
        transaction.commit(true);
      }
      return !full;
    } finally {
      transaction.rollback(); // does nothing after a commit
    }
  }

  /** As {@link #send}, but leaves the commit or the rollback to the caller. */
  boolean stage(Sender next, ProducerBrokerExchange producer, Message original) throws Exception {
    persistent = original.isPersistent();
    Message message = original.copy();
    message.setTransactionId(transaction.getTransactionId());
    if (whenFull == WhenFull.POSTPONE) {
      message.setResponseRequired(true); // or a full destination blocks this thread
    }
    ProducerBrokerExchange exchange = producer.copy();
    exchange.setConnectionContext(new FanOutContext(producer.getConnectionContext(), this));
    ReportedSize.withoutGrowth(() -> {
      next.send(exchange, message);
      return null;
    });
    return !full;
  }

  /**
   * Completes when the full destinations have room or may be left out. Fails at any other timeout.
   */
  CompletableFuture<Void> room() {
    return postponed.room();
  }

  FanOutTransaction transaction() {
    return transaction;
  }

  /** Called before a droppable copy. The virtual topic catches the exception, and goes on. */
  void requireRoom(Destination queue) throws ResourceAllocationException {
    if (whenFull == WhenFull.SEND_ALONE && queue.getMemoryUsage().isFull()) {
      full = true;
      return;
    }
    // A scheduled message does not wait in the queue, which would time it out.
    if (persistent && StoreQuotas.isAtQuota(queue) && hasWaitedEnough(queue)) {
      throw new ResourceAllocationException(
          queue.getActiveMQDestination()
              + " has reached its store quota. Consume its messages, or raise the limit.");
    }
    if (!queue.getMemoryUsage().isFull()) {
      stalled.hasRoom(queue);
    } else if (queue.isProducerFlowControl()
        && !hasFilledTheBroker()
        && (stalled.isOverdue(queue, sinceMillis)
            || (whenFull == WhenFull.ACCEPT && DestinationSettings.failsAtOnce(queue)))) {
      throw new ResourceAllocationException(
          queue.getActiveMQDestination()
              + " is at its memory limit. Consume its messages, or raise the limit.");
    }
  }

  private boolean hasWaitedEnough(Destination queue) {
    long timeout = DestinationSettings.timeoutMillis(queue);
    long waited =
        Math.min(System.currentTimeMillis() - sinceMillis, StoreQuotas.millisAtQuota(queue));
    return DestinationSettings.failsAtOnce(queue) || (timeout > 0 && waited >= timeout);
  }

  /** Memory that the send's own copies use must not block its other copies. */
  private boolean hasFilledTheBroker() {
    return !brokerWasFull && usage.getMemoryUsage().isFull();
  }

  /** Called by a full destination to decide whether to apply flow control. */
  boolean appliesFlowControl(ConnectionContext context) {
    if (whenFull == WhenFull.ACCEPT || hasFilledTheBroker()) {
      return false;
    }
    if (whenFull == WhenFull.POSTPONE
        || (whenFull == WhenFull.GIVE_UP
            && usage.isSendFailIfNoSpace()
            && !context.isNetworkConnection())) {
      return true;
    }
    full = true;
    return false;
  }

  /**
   * Called under the lock that a destination needs to run the copy that it has just postponed. It
   * then finds the transaction finished, stores nothing, and only replies.
   */
  void copyPostponed() {
    transaction.setState(Transaction.FINISHED_STATE);
    postponed.add();
    full = true;
  }

  /** The connection to which destinations reply. */
  Connection replyTo(Connection client, Optional<Destination> droppableIn) {
    return full && whenFull == WhenFull.POSTPONE
        ? postponed.interceptReplies(client, droppableIn)
        : client;
  }

  /**
   * The producer's context for one {@link FanOut}. It holds the transaction, and tells the fan-out
   * what full destinations do.
   */
  static final class FanOutContext extends DerivedContext {

    private final FanOut fanOut;

    FanOutContext(ConnectionContext original, FanOut fanOut) {
      super(original, fanOut.transaction());
      this.fanOut = fanOut;
      setTransactions(
          new ConcurrentHashMap<>(
              Map.of(fanOut.transaction().getTransactionId(), fanOut.transaction())));
    }

    /** A context that is not in the transaction. */
    ConnectionContext outside() {
      ConnectionContext outside = original().copy();
      outside.setConnectionState(getConnectionState());
      outside.setTransaction(null);
      return outside;
    }

    /**
     * Returns null after the commit. Destinations keep this context for the dispatch, and its
     * advisories can no longer join the transaction.
     */
    @Override
    public Transaction getTransaction() {
      return fanOut.transaction().isCommitted() ? null : super.getTransaction();
    }

    @Override
    public boolean isProducerFlowControl() {
      return super.isProducerFlowControl() && fanOut.appliesFlowControl(this);
    }

    @Override
    protected void beforeDroppableCopy(Destination queue) throws ResourceAllocationException {
      super.beforeDroppableCopy(queue);
      if (super.isProducerFlowControl() && !isNetworkConnection()) {
        fanOut.requireRoom(queue);
      }
    }

    @Override
    public void setDontSendReponse(boolean postponed) {
      if (postponed) {
        fanOut.copyPostponed();
      }
    }

    @Override
    public Connection getConnection() {
      return fanOut.replyTo(super.getConnection(), droppableIn());
    }

    /** A composite destination with {@code concurrentSend} copies the context for each target. */
    @Override
    public ConnectionContext copy() {
      ConnectionContext copy = new FanOutContext(original(), fanOut);
      copy.setProducerFlowControl(super.isProducerFlowControl());
      return copy;
    }
  }

  /**
   * The copies of one {@link FanOut} that flow control has postponed. They only keep the send's
   * place among the waiting producers: each destination replies when it has room for the send.
   */
  private static final class PostponedCopies {

    private static final Executor IN_A_SECOND =
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final BrokerService broker;
    private final StalledQueues stalled;
    private final AtomicInteger outstanding = new AtomicInteger(1); // one for the running attempt
    private final CompletableFuture<Void> room = new CompletableFuture<>();

    PostponedCopies(BrokerService broker, StalledQueues stalled) {
      this.stalled = stalled;
      this.broker = broker;
    }

    void add() {
      outstanding.incrementAndGet();
    }

    /** Call once, after the attempt. The result may complete under a destination's locks. */
    CompletableFuture<Void> room() {
      countDown();
      IN_A_SECOND.execute(this::checkForLostReplies);
      return room;
    }

    private void countDown() {
      if (outstanding.decrementAndGet() == 0) {
        room.complete(null);
      }
    }

    /** A stopped destination never replies, nor does one that was removed just before the send. */
    private void checkForLostReplies() {
      if (room.isDone()) {
        return;
      }
      if (broker.isStopping() || broker.isStopped()) {
        room.completeExceptionally(
            new IOException("The broker stopped while the send was blocked."));
      } else if (DestinationSettings.all(broker).anyMatch(each -> each.getMemoryUsage().isFull())) {
        IN_A_SECOND.execute(this::checkForLostReplies);
      } else {
        room.complete(null);
      }
    }

    /** Returns a view of {@code client} that intercepts the destinations' replies. */
    Connection interceptReplies(Connection client, Optional<Destination> droppableIn) {
      return ReplyInterceptor.of(client, reply -> onReply(reply, droppableIn));
    }

    /** Any reply but that of {@code sendFailIfNoSpaceAfterTimeout} means that there is room. */
    private void onReply(Response reply, Optional<Destination> droppableIn) {
      if (reply instanceof ExceptionResponse failed
          && failed.getException() instanceof ResourceAllocationException timeout) {
        droppableIn.ifPresentOrElse(stalled::timedOut, () -> room.completeExceptionally(timeout));
      }
      countDown();
    }
  }
}
