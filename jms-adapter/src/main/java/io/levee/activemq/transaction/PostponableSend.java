package io.levee.activemq.transaction;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.host.ReplyInterceptor;
import io.levee.activemq.limit.DerivedContext;
import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.limit.RefusalReports;
import io.levee.activemq.limit.Refusals;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.Connection;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.ConnectionError;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.ProducerAck;
import org.apache.activemq.command.Response;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.transaction.Transaction;
import org.slf4j.Logger;

/**
 * A send in a transaction that producer flow control may postpone. A full destination then returns
 * at once and runs the send later, outside the filter chain. Its reply to the client is the only
 * sign of the outcome, so this class intercepts the reply of every postponed copy. It replies once
 * for all copies, and marks the transaction for rollback if one has failed. A copy that its virtual
 * topic may drop does not fail at a limit.
 */
public final class PostponableSend {

  private static final Logger LOG = PlainLogger.of(AdapterLog.NAME);

  private final Transaction transaction;
  private final Message message;
  private final ConnectionContext context;
  private final boolean awaitedByClient;

  private volatile boolean returned;
  private volatile int postponedCopies; // changed under the monitor
  private long dropAfterMillis;
  private boolean wasPostponed;
  private boolean replied;
  private Throwable failure;

  private PostponableSend(Transaction transaction, Message message, ConnectionContext context) {
    this.transaction = transaction;
    this.message = message;
    this.context = context;
    this.awaitedByClient = message.isResponseRequired();
  }

  /** Whether a full destination would postpone the send. Otherwise it blocks the connection. */
  static boolean applies(ProducerBrokerExchange producer, Message message) {
    return message.isInTransaction()
        && producer.getConnectionContext().getConnection() != null
        && (message.isResponseRequired() || RefusalReports.hasWindow(producer));
  }

  /** Sends {@code message} to {@code next}. */
  static void run(
      Broker next, Transaction transaction, ProducerBrokerExchange producer, Message message)
      throws Exception {
    new PostponableSend(transaction, message, producer.getConnectionContext()).run(next, producer);
  }

  private void run(Broker next, ProducerBrokerExchange producer) throws Exception {
    ProducerBrokerExchange own = producer.copy(); // a topic keeps it for the postponed send
    own.setConnectionContext(new SendContext(context, this));
    int operations = transaction.size();
    message.setResponseRequired(true); // otherwise a postponed copy fails without a reply
    try {
      next.send(own, message);
    } catch (Exception e) {
      afterFailure(e, transaction.size() > operations);
      throw e;
    } finally {
      message.setResponseRequired(awaitedByClient);
      producer.setRegion(own.getRegion());
      producer.setRegionDestination(own.getRegionDestination());
    }
    afterReturn();
  }

  /** The caller reports the failure. A transaction with a partly completed send must not commit. */
  private synchronized void afterFailure(Exception e, boolean partlyDone) {
    returned = true;
    replied = true;
    if (partlyDone || wasPostponed) {
      markForRollback(e);
    }
  }

  private void afterReturn() {
    boolean postponed;
    synchronized (this) {
      returned = true;
      postponed = wasPostponed;
    }
    if (postponed) {
      PostponedSends.add(transaction, this);
      context.setDontSendReponse(true);
    }
    if (postponed || !awaitedByClient) {
      replyIfFinished();
    }
  }

  /** Throws if the transaction was rolled back while its postponed send waited for space. */
  public static void requireOpenTransaction(ConnectionContext context) throws IOException {
    if (context instanceof SendContext own
        && own.send().hasPostponedCopies()
        && own.send().isRolledBack()) {
      throw new IOException("The transaction was rolled back while its send waited for space.");
    }
  }

  Transaction transaction() {
    return transaction;
  }

  boolean hasPostponedCopies() {
    return postponedCopies > 0;
  }

  boolean isFinished() {
    return returned && !hasPostponedCopies();
  }

  /** A transaction cannot commit while one of its sends is postponed. */
  private boolean isRolledBack() {
    return transaction.getState() == Transaction.FINISHED_STATE;
  }

  /** {@code timeoutMillis} is when the copy will be dropped, or 0 if never. */
  synchronized void copyPostponed(long timeoutMillis) {
    dropAfterMillis = Math.max(dropAfterMillis, timeoutMillis);
    wasPostponed = true;
    postponedCopies++;
  }

  /** Returns a proxy of the client's connection that passes replies to this send. */
  Connection replyInterceptor(boolean droppable) {
    return ReplyInterceptor.of(
        context.getConnection(),
        reply -> {
          copyFinished(reply, droppable);
          replyIfFinished();
        });
  }

  private synchronized void copyFinished(Response reply, boolean droppable) {
    if (reply instanceof ExceptionResponse error
        && failure == null
        && !(droppable && error.getException() instanceof ResourceAllocationException)) {
      failure = error.getException();
      markForRollback(failure);
    }
    postponedCopies--;
    notifyAll();
  }

  private void markForRollback(Throwable cause) {
    transaction.setRollbackOnly(Refusals.rollbackCause(cause));
  }

  private void replyIfFinished() {
    Throwable error;
    synchronized (this) {
      if (replied || !isFinished()) {
        return;
      }
      replied = true;
      error = Refusals.find(failure).<Throwable>map(Refusals::toJms).orElse(failure);
    }
    Connection client = context.getConnection();
    if (awaitedByClient) {
      Response reply = error == null ? new Response() : new ExceptionResponse(error);
      reply.setCorrelationId(message.getCommandId());
      client.dispatchAsync(reply);
      return;
    }
    client.dispatchAsync(new ProducerAck(message.getProducerId(), message.getSize()));
    if (error != null && !isRolledBack()) {
      LOG.warn("The postponed send of {} has failed: {}", message.getMessageId(), error.toString());
      ConnectionError report = new ConnectionError();
      report.setException(error);
      client.dispatchAsync(report);
    }
  }

  /** Waits for the postponed copies, and marks the transaction for rollback if one is left. */
  synchronized void await(Duration patience) throws InterruptedException {
    Duration limit = patience.plusMillis(dropAfterMillis);
    long deadline = System.nanoTime() + limit.toNanos();
    while (hasPostponedCopies() && !transaction.isRollbackOnly()) {
      long left = deadline - System.nanoTime();
      if (left > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } else {
        transaction.setRollbackOnly(
            new TransactionRolledBackException(
                "Producer flow control held a send to %s for %d s after the commit was requested. Retry when the consumers have caught up, commit more often, or raise the memory limit."
                    .formatted(message.getDestination(), limit.toSeconds())));
      }
    }
  }

  /**
   * The producer's context for one {@link PostponableSend}. A destination reads the transaction of
   * a postponed send from it. By then the connection's own context has no transaction, or that of
   * another send.
   */
  private static final class SendContext extends DerivedContext {

    private final PostponableSend send;

    SendContext(ConnectionContext original, PostponableSend send) {
      super(original, send.transaction());
      this.send = send;
    }

    PostponableSend send() {
      return send;
    }

    /**
     * A queue reuses the context for advisories after the commit, which must not join the
     * transaction.
     */
    @Override
    public Transaction getTransaction() {
      Transaction current = super.getTransaction();
      return send.isFinished() && send.transaction().equals(current) ? null : current;
    }

    /** A destination calls this when it postpones its copy, before that copy can run. */
    @Override
    public void setDontSendReponse(boolean postponed) {
      if (postponed) {
        send.copyPostponed(droppableIn().map(DestinationSettings::timeoutMillis).orElse(0L));
      }
    }

    @Override
    public Connection getConnection() {
      return send.hasPostponedCopies()
          ? send.replyInterceptor(droppableIn().isPresent())
          : super.getConnection();
    }

    @Override
    public ConnectionContext copy() {
      return new SendContext(original(), send);
    }
  }

  /**
   * The sends of one transaction that flow control has postponed. It is registered as a
   * synchronization, so it is released when the transaction ends. All instances are equal, so that
   * a transaction can look up its own.
   */
  static final class PostponedSends extends Synchronization {

    /**
     * How long a commit waits for each send. The wait must be bounded: it blocks the connection,
     * whose own consumers may be the ones that have to free space.
     */
    private static final Duration WAIT = Duration.ofSeconds(5);

    private static final PostponedSends ANY = new PostponedSends();

    private final Queue<PostponableSend> sends = new ConcurrentLinkedQueue<>();

    private PostponedSends() {}

    static void add(Transaction transaction, PostponableSend send) {
      if (transaction.findMatching(ANY) == null) {
        transaction.addSynchronization(new PostponedSends());
      }
      // Two connections of one XA branch may both have added one. The lookup finds the first.
      ((PostponedSends) transaction.findMatching(ANY)).sends.add(send);
    }

    /** Returns when the transaction has all of its sends or is marked for rollback. */
    static void await(Transaction transaction) throws InterruptedException {
      if (transaction.findMatching(ANY) instanceof PostponedSends postponed) {
        for (PostponableSend send : postponed.sends) {
          send.await(WAIT);
        }
      }
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof PostponedSends;
    }

    @Override
    public int hashCode() {
      return PostponedSends.class.hashCode();
    }
  }
}
