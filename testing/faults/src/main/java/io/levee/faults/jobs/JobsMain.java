package io.levee.faults.jobs;

import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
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
import java.util.ArrayList;
import java.util.List;

/** The child process of {@link Jobs}. It sends numbered jobs and consumes them until it dies. */
final class JobsMain implements QueueHandler {
  static final Destination FAILED = Destination.deadLetterChannel("failed");

  /** The exit status if a job has ended the process. */
  static final int KILLED_BY_JOB = 42;

  private final History history;
  private final Mix mix;

  /** Differs with each start, because the numbers of a send that was cut off are used again. */
  private final String sender;

  private JobsMain(History history, Mix mix, String sender) {
    this.history = history;
    this.mix = mix;
    this.sender = sender;
  }

  /** Arguments: the history, the mix, the sender's name, the store and its write buffer's size. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Child.serve(command -> {});
    new JobsMain(new History(Path.of(args[0])), Mix.valueOf(args[1]), args[2])
        .run(LevelDbMessageStore.open(Path.of(args[3]), options(Integer.parseInt(args[4]))));
  }

  static StoreOptions options(int writeBufferBytes) {
    return StoreOptions.DEFAULT
        .withWriteBufferBytes(writeBufferBytes)
        .withDiskReserveBytes(0)
        .withHousekeepingIntervalMillis(20)
        .withSkipDamagedMessages(false);
  }

  private void run(MessageStore store) throws InterruptedException {
    store.declare(Attempt.RESULTS);
    store.collections().declare(Attempt.COUNTS);
    WorkQueueOptions options =
        WorkQueueOptions.DEFAULT
            .withLeaseMillis(mix.leaseMillis)
            .backingOff(mix.backoffMillis)
            .deadLetteringTo(FAILED.name(), Mix.ATTEMPTS);
    for (Destination queue : mix.queues) {
      store.declare(queue);
      QueueConsumer consumer =
          QueueConsumer.start(store, store.workQueue(queue, options), mix.workersPerQueue, this);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> consumer.close(Duration.ZERO)));
    }
    boolean busy = mix == Mix.BUSY;
    while (true) {
      if (store.find(mix.queues.get(0)).orElseThrow().messageCount() < (busy ? 200 : 60)) {
        String id = store.transact(transaction -> send(transaction, busy ? 20 : 10));
        history.end(sender, id, Event.COMMITTED);
      }
      Thread.sleep(busy ? 1 : 20);
    }
  }

  private String send(StoreTransaction transaction, int count) {
    List<Item> jobs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long job = Attempt.increment(transaction, Attempt.SENT);
      Destination queue = mix.queues.get((int) (job / 3 % mix.queues.size()));
      jobs.add(new Item(queue.name(), sender, job));
      Message message = Attempt.message(jobs.get(i), Attempt.body(job));
      long delay = mix.delayMillis(job);
      long dueAt = System.currentTimeMillis() + delay;
      if (delay == 0) {
        transaction.enqueue(queue, message);
        continue;
      }
      Steps.write(history, Steps.Step.DUE, job, 0, dueAt);
      if (job % 2 == 0) {
        transaction.enqueueAt(queue, message, dueAt);
      } else {
        transaction.enqueueAfter(queue, message, delay);
      }
    }
    return history.begin(sender, Event.SEND, jobs);
  }

  @Override
  public Settlement handle(QueueDelivery delivery, StoreTransaction transaction)
      throws IOException, InterruptedException {
    long job = Attempt.item(delivery.message()).sequence();
    step(Steps.Step.STARTS, job, delivery);
    Attempt attempt = new Attempt(history, delivery, transaction);
    if (mix == Mix.BUSY) {
      attempt.applyEffect(); // a failure or a takeover must discard it
    }
    if (mix.kills(job)) {
      Thread.sleep(30); // so that it has neighbours
      step(Steps.Step.KILLS, job, delivery);
      if (mix.exits(job)) {
        System.exit(KILLED_BY_JOB);
      }
      Runtime.getRuntime().halt(KILLED_BY_JOB);
    }
    if (mix.fails(job, delivery.attempt())) {
      step(Steps.Step.FAILS, job, delivery);
      throw attempt.fail();
    }
    if (mix.outlivesLease(job, delivery.attempt())) {
      Thread.sleep(2 * mix.leaseMillis);
    }
    return mix == Mix.BUSY ? Settlement.ACKNOWLEDGE : attempt.applyEffect();
  }

  private void step(Steps.Step step, long job, QueueDelivery delivery) {
    if (mix == Mix.MIXED) {
      Steps.write(history, step, job, delivery.attempt(), System.currentTimeMillis());
    }
  }

  @Override
  public Settlement failed(QueueDelivery delivery, Throwable cause) {
    boolean takenOver =
        cause instanceof StoreException e
            && (e.code() == Code.DELIVERY_LAPSED
                || (e.code() == Code.MESSAGE_GONE && mix == Mix.BUSY));
    if (!takenOver && !(cause instanceof IOException)) {
      history.report(Finding.FAILED, delivery + " failed: " + History.describe(cause));
    }
    return Settlement.RETRY;
  }

  @Override
  public void ended(Destination queue, Throwable reason) {
    history.report(Finding.FAILED, "The consumer of " + queue + " ended: " + reason);
  }
}
