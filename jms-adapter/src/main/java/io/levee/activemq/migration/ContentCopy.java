package io.levee.activemq.migration;

import static io.levee.activemq.schema.BrokerCollections.BROKER_SCHEDULER;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import java.io.File;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.LockableServiceSupport;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the queues, topics and scheduled messages of an open {@link FormerStore}. */
final class ContentCopy {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final BrokerStores stores;
  private final StoredJobSchedulers jobs;
  private final BrokerService broker;
  private final CopyBatch batch;
  private final CopyProgress progress;

  ContentCopy(
      BrokerStores stores, StoredJobSchedulers jobs, BrokerService broker, CopyProgress progress)
      throws IOException {
    this.stores = stores;
    this.jobs = jobs;
    this.broker = broker;
    this.batch = new CopyBatch(stores.gate());
    this.progress = progress;
  }

  /** Without {@code withMessages}, copies only the scheduled messages. */
  void run(FormerStore former, boolean withMessages) throws Exception {
    if (withMessages) {
      copyMessages(former);
    }
    copyJobs(former);
    former.requireUnchanged();
  }

  private void copyMessages(FormerStore former) throws Exception {
    for (ActiveMQDestination destination : former.destinations()) {
      progress.begin(destination);
      if (destination instanceof ActiveMQQueue queue && !queue.isTemporary()) {
        copy(former, queue);
        progress.end(queue);
      } else if (destination instanceof ActiveMQTopic topic && !topic.isTemporary()) {
        new TopicCopy(former.topic(topic), stores.topic(topic), batch, progress).run();
        progress.end(topic);
      }
    }
  }

  private void copy(FormerStore former, ActiveMQQueue queue) throws Exception {
    QueueStoreAdapter to = stores.queue(queue);
    to.setPrioritizedMessages(isPrioritized(queue));
    former.readQueue(
        queue,
        message -> {
          batch.copy(message, to);
          progress.message();
        });
    batch.commit();
  }

  /** As the broker will have it, for messages lie apart by their priority then. */
  private boolean isPrioritized(ActiveMQQueue queue) {
    if (broker == null || broker.getDestinationPolicy() == null) {
      return false;
    }
    PolicyEntry policy = broker.getDestinationPolicy().getEntryFor(queue);
    return policy != null && policy.isPrioritizedMessages();
  }

  private void copyJobs(FormerStore former) throws Exception {
    if (UnreadJournals.scheduler(broker).isEmpty()) {
      return;
    }
    File directory = broker.getSchedulerDirectoryFile();
    progress.begin("the scheduled messages");
    JobSchedulerStore from = former.newJobSchedulerStore();
    from.setDirectory(directory);
    if (from instanceof LockableServiceSupport lockable) {
      lockable.getLocker().setFailIfLocked(true); // or a running broker would block us forever
    }
    from.start();
    try {
      long copied = jobs.copy(BROKER_SCHEDULER, from, former::inPresentFormat);
      progress.jobs(copied);
      if (copied > 0 && !broker.isSchedulerSupport()) {
        LOG.warn(
            "The {} scheduled messages from {} are stored, but will not be sent while schedulerSupport is off."
                + " Set schedulerSupport=\"true\" on the broker element.",
            copied,
            directory);
      }
    } finally {
      from.stop();
    }
  }

  /**
   * What is copied into a store, in transactions of a good size. They survive a power cut when the
   * store was flushed, and not before.
   */
  static final class CopyBatch {

    private static final int MAX_OPERATIONS = 1_000;
    private static final long MAX_BYTES = 4 << 20;

    private final StoreGate gate;
    private StoreTransaction transaction;
    private long bytes;

    CopyBatch(StoreGate gate) throws IOException {
      this.gate = gate;
      this.transaction = gate.call(MessageStore::begin);
    }

    /** Does {@code work} of about so many bytes, now or with the next {@link #commit}. */
    void add(long workBytes, Consumer<StoreTransaction> work) throws IOException {
      gate.run(store -> work.accept(transaction));
      bytes += workBytes;
      if (transaction.size() >= MAX_OPERATIONS || bytes >= MAX_BYTES) {
        commit();
      }
    }

    /** Adds a message of the former store to {@code to}. */
    void copy(Message message, DestinationStore to) throws IOException {
      io.levee.store.Message stored = to.toStored(message);
      add(
          message.getSize(),
          tx -> tx.enqueue(to.storeDestination(), stored, OnDuplicate.KEEP_STORED));
    }

    /** Returns when the store has all that was added. */
    void commit() throws IOException {
      if (transaction.size() > 0) {
        gate.run(store -> transaction.commit(CommitDurability.BUFFERED));
        transaction = gate.call(MessageStore::begin);
        bytes = 0;
      }
    }
  }
}
