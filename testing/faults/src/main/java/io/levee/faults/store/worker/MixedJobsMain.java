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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process of {@link JobKillCampaign}. It sends numbered jobs to two queues and consumes
 * them. A job's number decides whether it is slow, delayed, failing or kills the process.
 */
final class MixedJobsMain {

  static final List<Destination> QUEUES = List.of(QueueWorkersMain.JOBS, Destination.queue("more"));
  static final int ATTEMPTS = 4;
  static final long BACKOFF_MILLIS = 1_500; // longer than a restart

  private static final long LEASE_MILLIS = 200;
  private static final int MAX_BACKLOG = 60;

  private MixedJobsMain() {}

  static boolean kills(int job) {
    return job % 1000 == 10 || exits(job);
  }

  /** Such a job ends the process with its shutdown hooks, which close the consumers. */
  private static boolean exits(int job) {
    return job % 1000 == 130;
  }

  static boolean alwaysFails(int job) {
    return job % 100 == 21;
  }

  /** Arguments: the store's directory and its settings. Runs until it or its parent is killed. */
  public static void main(String[] args) {
    ChildOutput.install();
    ChildStore.open(Path.of(args[0]), StoreSettings.parse(args[1])).ifPresent(MixedJobsMain::run);
  }

  private static void run(MessageStore store) {
    store.declare(QueueWorkersMain.RESULTS);
    store.collections().declare(QueueWorkersMain.COUNTS);
    WorkQueueOptions options =
        WorkQueueOptions.DEFAULT
            .withLeaseMillis(LEASE_MILLIS)
            .backingOff(List.of(BACKOFF_MILLIS))
            .deadLetteringTo(QueueWorkersMain.FAILED.name(), ATTEMPTS);
    for (Destination queue : QUEUES) {
      store.declare(queue);
      QueueConsumer consumer =
          QueueConsumer.start(store, store.workQueue(queue, options), 4, new Handler());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> consumer.close(Duration.ZERO)));
    }
    ProcessHandle campaign = ProcessHandle.current().parent().orElseThrow();
    while (campaign.isAlive()) {
      if (store.find(QUEUES.get(0)).orElseThrow().messageCount() < MAX_BACKLOG) {
        store.transact(MixedJobsMain::sendJobs);
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  /** A job's due time is printed before the commit, so the campaign knows it in any case. */
  private static int sendJobs(StoreTransaction transaction) {
    for (int i = 0; i < 10; i++) {
      int job = QueueWorkersMain.increment(transaction, QueueWorkersMain.SENT);
      Destination queue = QUEUES.get(job / 3 % 2);
      Message message = Message.of(QueueWorkersMain.key(job), QueueWorkersMain.body(job));
      long delay = job % 5 == 0 && !kills(job) ? 1 + job * 37L % 2_500 : 0;
      long dueAt = System.currentTimeMillis() + delay;
      if (delay == 0) {
        transaction.enqueue(queue, message);
        continue;
      }
      ChildOutput.print(Event.Type.JOB, "delayed " + job + " 0 " + dueAt);
      if (job % 2 == 0) {
        transaction.enqueueAt(queue, message, dueAt);
      } else {
        transaction.enqueueAfter(queue, message, delay);
      }
    }
    return transaction.size();
  }

  private static void report(String what, QueueDelivery delivery) {
    Bytes job = delivery.message().header();
    ChildOutput.print(
        Event.Type.JOB,
        what + " " + job.toUtf8() + " " + delivery.attempt() + " " + System.currentTimeMillis());
  }

  private static final class Handler implements QueueHandler {

    @Override
    public Settlement handle(QueueDelivery delivery, StoreTransaction transaction)
        throws IOException, InterruptedException {
      int job = QueueWorkersMain.number(delivery.message().header());
      report("started", delivery);
      transaction.beforeVisible(receipt -> ChildOutput.print(Event.Type.CONFIRMED, job + " 0"));
      if (kills(job)) {
        Thread.sleep(30); // so that it has neighbours
        report("kills", delivery);
        if (exits(job)) {
          System.exit(1);
        }
        Runtime.getRuntime().halt(1);
      }
      if (alwaysFails(job) || (job % 20 == 1 && delivery.attempt() == 1)) {
        report("fails", delivery);
        throw new IOException("planned failure");
      }
      if (job % 16 == 8 || job % 16 == 9) {
        Thread.sleep(2 * LEASE_MILLIS);
      }
      return QueueWorkersMain.applyEffect(delivery, transaction);
    }

    @Override
    public Settlement failed(QueueDelivery delivery, Throwable cause) {
      boolean takenOver = cause instanceof StoreException e && e.code() == Code.DELIVERY_LAPSED;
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
