package io.levee.faults.store.worker;

import io.levee.faults.store.child.ChildOutput;
import io.levee.faults.store.child.ChildStore;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.QueueDelivery;
import io.levee.store.QueueHandler;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.Settlement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process of {@link WorkerKillCampaign}. One thread sends numbered jobs, and 16 workers
 * turn each into a result. Some jobs fail once, some always, and some outlive their lease.
 */
final class QueueWorkersMain {

  static final Destination JOBS = Destination.queue("jobs");
  static final Destination RESULTS = Destination.queue("results");
  static final Destination FAILED = Destination.deadLetterChannel("failed");

  /** Holds the number of jobs sent, and for each job how often its effect has happened. */
  static final String COUNTS = "counts";

  static final Bytes SENT = Bytes.utf8("sent");

  private static final int WORKERS = 16;
  private static final int MAX_BACKLOG = 200;
  private static final long LEASE_MILLIS = 50;
  private static final WorkQueueOptions OPTIONS =
      WorkQueueOptions.DEFAULT
          .withLeaseMillis(LEASE_MILLIS)
          .backingOff(List.of(0L, 2L))
          .deadLetteringTo(FAILED.name(), 4);

  private QueueWorkersMain() {}

  /** Arguments: the store's directory and its settings. Runs until it or its parent is killed. */
  public static void main(String[] args) {
    ChildOutput.install();
    ChildStore.open(Path.of(args[0]), StoreSettings.parse(args[1]))
        .ifPresent(QueueWorkersMain::run);
  }

  private static void run(MessageStore store) {
    store.declare(JOBS);
    store.declare(RESULTS);
    store.collections().declare(COUNTS);
    QueueConsumer.start(store, store.workQueue(JOBS, OPTIONS), WORKERS, new Handler());
    ProcessHandle campaign = ProcessHandle.current().parent().orElseThrow();
    while (campaign.isAlive()) {
      if (store.find(JOBS).orElseThrow().messageCount() < MAX_BACKLOG) {
        store.transact(QueueWorkersMain::sendJobs);
      } else {
        LockSupport.parkNanos(1_000_000);
      }
    }
  }

  private static int sendJobs(StoreTransaction transaction) {
    for (int i = 0; i < 20; i++) {
      int job = increment(transaction, SENT);
      transaction.enqueue(JOBS, Message.of(key(job), body(job)));
    }
    return transaction.size();
  }

  static Bytes key(int job) {
    return Bytes.utf8(Integer.toString(job));
  }

  /** Every tenth body is above the inline limit. */
  static Bytes body(int job) {
    return Bytes.utf8((job + " ").repeat(job % 10 == 0 ? 2_000 : 5));
  }

  static int number(Bytes text) {
    return Integer.parseInt(text.toUtf8());
  }

  /** The effect of a job. Neither write is idempotent, so a repetition would show. */
  static Settlement applyEffect(QueueDelivery job, StoreTransaction transaction) {
    Bytes key = job.message().header();
    boolean intact = job.readBody().equals(body(number(key)));
    transaction.enqueue(RESULTS, Message.of(key, intact ? Bytes.EMPTY : Bytes.utf8("altered")));
    increment(transaction, key);
    return Settlement.ACKNOWLEDGE;
  }

  /** Returns the value before the increment. */
  static int increment(StoreTransaction transaction, Bytes key) {
    int before = transaction.get(COUNTS, key).map(QueueWorkersMain::number).orElse(0);
    transaction.put(COUNTS, key, key(before + 1));
    return before;
  }

  private static final class Handler implements QueueHandler {

    @Override
    public Settlement handle(QueueDelivery delivery, StoreTransaction transaction)
        throws IOException, InterruptedException {
      int job = number(delivery.message().header());
      transaction.beforeVisible(receipt -> ChildOutput.print(Event.Type.CONFIRMED, job + " 0"));
      Settlement settlement = applyEffect(delivery, transaction);
      if (job % 97 == 1 || (job % 13 == 1 && delivery.attempt() == 1)) {
        throw new IOException("planned failure");
      }
      if (job % 61 == 2 && delivery.attempt() == 1) {
        Thread.sleep(2 * LEASE_MILLIS);
      }
      return settlement;
    }

    @Override
    public Settlement failed(QueueDelivery delivery, Throwable cause) {
      boolean takenOver =
          cause instanceof StoreException e
              && (e.code() == Code.DELIVERY_LAPSED || e.code() == Code.MESSAGE_GONE);
      if (!takenOver && !(cause instanceof IOException)) {
        ChildOutput.print(Event.Type.ERROR, delivery + " failed: " + cause);
      }
      return Settlement.RETRY;
    }

    @Override
    public void ended(Destination queue, Throwable reason) {
      ChildOutput.print(Event.Type.ERROR, "the consumer ended: " + reason);
    }
  }
}
