package io.levee.activemq.transaction;

import io.levee.activemq.access.Sender;
import io.levee.activemq.limit.BrokerTransactions;
import io.levee.activemq.limit.DerivedContext;
import io.levee.activemq.limit.Refusals;
import io.levee.activemq.scheduler.JobBatch;
import io.levee.activemq.scheduler.NewJob;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.util.List;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Transaction;

/**
 * Makes a scheduled message part of its transaction. The broker would create the job only after the
 * commit. This class hides the transaction from the broker's scheduler, which then creates the job
 * during the send, and adds that job to the {@link BrokerTransaction}.
 *
 * <p>It also checks the message's size, because it is too late to refuse it when it is due.
 */
public final class ScheduledSends {

  private final Broker broker;
  private final Sender next;
  private final BranchAccess store;
  private final StoredJobSchedulers schedulers; // null if the jobs are in another store

  public ScheduledSends(Broker broker, BranchAccess store, Sender next) {
    this.broker = broker;
    this.next = next;
    this.store = store;
    this.schedulers =
        broker.getBrokerService().getJobSchedulerStore() instanceof StoredJobSchedulers own
                && own.isIn(store)
            ? own
            : null;
  }

  /** Whether the broker's jobs are in the same store as its messages. */
  public boolean ownsJobs() {
    return schedulers != null;
  }

  /** Follows the recovered branches, whose jobs are unknown until they commit. */
  public void start() throws Exception {

    if (schedulers != null) {
      ConnectionContext context = new ConnectionContext();
      for (TransactionId id : broker.getPreparedTransactions(context)) {
        BrokerTransactions.find(broker, context, id)
            .ifPresent(branch -> BrokerTransactions.atEnd(branch, schedulers.branchRecovered()));
      }
    }
  }

  /** Sends a message that {@link JobBatch#isScheduled}. */
  public void send(ProducerBrokerExchange producer, Message message) throws Exception {
    if (message.isPersistent()) {
      store.limits().requireSize(message);
    }
    if (schedulers == null) {
      next.send(producer, message);
      return;
    }
    requireJobSize(message);
    if (message.isInTransaction()) {
      sendInTransaction(producer, message);
    } else if (message.getDestination().isComposite()) {
      // After a crash between its jobs, the broker would take the resend for a duplicate.
      List<NewJob> jobs = JobBatch.collect(() -> next.send(producer, message));
      try {
        add(null, jobs);
      } finally {
        jobs.forEach(NewJob::announce);
      }
    } else {
      requireHeap(message);
      next.send(producer, message);
    }
  }

  /** A job is one record, so its commit cannot be divided. */
  private void requireHeap(Message message) throws IOException {
    try {
      store.limits().requireHeapForBatch(1, message.getSize(), false);
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void requireJobSize(Message message) throws IOException {
    long limit = Math.min(store.options().maxValueBytes(), store.options().maxTransactionBytes());
    if (message.getSize() > limit) {
      throw Refusals.of(
          Code.VALUE_TOO_LARGE,
          "Cannot schedule a message of %d bytes: the limit is %d (64 MiB, or maxTransactionSize if lower). Send less, or send it without a delay."
              .formatted(message.getSize(), limit));
    }
  }

  private void sendInTransaction(ProducerBrokerExchange producer, Message message)
      throws Exception {
    ConnectionContext context = producer.getConnectionContext();
    Transaction transaction = BrokerTransactions.get(broker, context, message.getTransactionId());
    ProducerBrokerExchange untransacted = producer.copy();
    untransacted.setConnectionContext(new UntransactedContext(context));
    List<NewJob> jobs = JobBatch.collect(() -> next.send(untransacted, message));
    // By these the broker counts maxUncommittedCount, and knows that a branch is not read-only.
    jobs.forEach(job -> BrokerTransactions.atEnd(transaction, job::announce));
    add(transaction.getTransactionId(), jobs);
  }

  private void add(TransactionId id, List<NewJob> jobs) throws IOException {
    if (!jobs.isEmpty()) { // a request to the scheduler's management topic has none
      store.transactions().perform(id, CommitDurability.SYNC, tx -> tx.schedule(jobs));
    }
  }

  /** A commit can fail after its write, and older brokers then skip the remaining callbacks. */
  public void commitFailed() {
    if (schedulers != null) {
      schedulers.rescan();
    }
  }

  private static final class UntransactedContext extends DerivedContext {
    UntransactedContext(ConnectionContext original) {
      super(original, null);
    }

    @Override
    public Transaction getTransaction() {
      return null;
    }

    @Override
    public ConnectionContext copy() {
      return new UntransactedContext(original());
    }
  }
}
