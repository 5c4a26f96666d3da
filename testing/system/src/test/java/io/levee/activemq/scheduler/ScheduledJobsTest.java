package io.levee.activemq.scheduler;

import static io.levee.BrokerSetups.leveeIn;
import static io.levee.activemq.AdapterInternals.handle;
import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.Logged;
import io.levee.activemq.StartedAdapter;
import io.levee.activemq.destination.DestinationStore;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.scheduler.Job;
import org.apache.activemq.broker.scheduler.JobListener;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.broker.scheduler.JobSchedulerStore;
import org.apache.activemq.command.Message;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scheduled jobs of an adapter without a broker, whose listeners store messages as the broker's.
 */
@Tag("slow")
final class ScheduledJobsTest {

  private static final long AN_HOUR = 3_600_000;

  @TempDir private Path directory;

  private final List<String> fired = Collections.synchronizedList(new ArrayList<>());

  private static ByteSequence payload(String text) {
    return new ByteSequence(text.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> ids(List<Job> jobs) {
    return jobs.stream().map(Job::getJobId).toList();
  }

  private JobScheduler dispatching(JobSchedulerStore jobs, JobListener listener) throws Exception {
    JobScheduler scheduler = jobs.getJobScheduler("JMS");
    scheduler.addListener(listener);
    scheduler.startDispatching();
    return scheduler;
  }

  /** Stores message 1, as the broker does it: from the thread that fires the job. */
  private static void store(MessageStore queue) {
    try {
      queue.addMessage(CONTEXT, message(queue.getDestination(), 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void whatAJobHadStoredWhenTheBrokerDiedIsNotStoredAgain() throws Exception {
    CountDownLatch stored = new CountDownLatch(1);
    JobSchedulerStore hanging;
    try (StartedAdapter dying = new StartedAdapter(directory)) {
      MessageStore orders = dying.queue("orders");
      hanging = dying.adapter().createJobSchedulerStore();
      JobScheduler scheduler =
          dispatching(
              hanging,
              (id, payload) -> {
                store(orders);
                stored.countDown();
                hang();
              });
      scheduler.schedule("a", payload("a"), 1);
      stored.await();
    }

    try (StartedAdapter next = new StartedAdapter(directory)) {
      MessageStore orders = next.queue("orders");
      MessageStore bills = next.queue("bills");
      assertThat(orders.getMessageCount()).isOne();
      orders.removeMessage(CONTEXT, ack(orders.getDestination(), id(1), null));

      JobSchedulerStore jobs = next.adapter().createJobSchedulerStore();
      JobScheduler scheduler =
          dispatching(
              jobs,
              (id, payload) -> {
                store(orders);
                store(bills);
              });

      await().until(() -> scheduler.getAllJobs().isEmpty());
      assertThat(orders.getMessageCount()).as("taken before, and not there again").isZero();
      assertThat(bills.getMessageCount()).isOne();
      jobs.stop();
    } finally {
      hanging.stop();
    }
    assertThat(keysBeside()).as("jobs and what was noted of them").isZero();
  }

  /** As a virtual topic does it that sends to its queues concurrently. */
  private static void storeFromAnotherThread(MessageStore queue, String job) {
    CompletableFuture.runAsync(
            () -> {
              try {
                Message message = message(queue.getDestination(), 1);
                message.setProperty("scheduledJobId", job);
                queue.addMessage(CONTEXT, message);
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            })
        .join();
  }

  @Test
  void aDestinationGetsAMessageOnceWhicheverThreadSendsIt() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      MessageStore orders = started.queue("orders");
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      JobScheduler scheduler =
          dispatching(
              jobs,
              (id, payload) -> {
                fired.add(id);
                storeFromAnotherThread(orders, id);
                if (fired.size() == 1) {
                  removeAll(orders);
                  throw new IllegalStateException("another queue does not take it");
                }
              });
      scheduler.schedule("a", payload("a"), 1);

      await().until(() -> fired.size() == 2 && scheduler.getAllJobs().isEmpty());
      assertThat(orders.getMessageCount()).as("taken before, and not there again").isZero();
      jobs.stop();
    }
  }

  private static void removeAll(MessageStore queue) {
    try {
      queue.removeMessage(CONTEXT, ack(queue.getDestination(), id(1), null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The dispatcher's first pass then fires every job before it retries one. */
  private static void awaitAllDue(JobScheduler scheduler) {
    await().until(() -> scheduler.getAllJobs(System.currentTimeMillis(), Long.MAX_VALUE).isEmpty());
  }

  private static void hang() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aJobWhoseListenerFailsStaysAndIsFiredAgainAfterTheOthers() throws Exception {
    Logged log = Logged.fromNowOn();
    AtomicInteger failures = new AtomicInteger(2);
    try (StartedAdapter started = new StartedAdapter(directory)) {
      MessageStore orders = started.queue("orders");
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      JobScheduler scheduler = jobs.getJobScheduler("JMS");
      scheduler.schedule("poison", payload("p"), 1);
      scheduler.schedule("good", payload("g"), 1);
      awaitAllDue(scheduler);
      dispatching(
          jobs,
          (id, payload) -> {
            fired.add(id);
            if (id.equals("poison")) {
              store(orders);
              if (failures.getAndDecrement() > 0) {
                throw new IllegalStateException("as if the store had refused it");
              }
            }
          });

      await().until(() -> scheduler.getAllJobs().isEmpty());
      assertThat(fired).containsExactly("poison", "good", "poison", "poison");
      assertThat(log.lines())
          .filteredOn(line -> line.contains("scheduled job poison, will retry"))
          .hasSize(1);
      assertThat(orders.getMessageCount()).isOne();
      jobs.stop();
    }
  }

  /** Below the reserve a job can be deleted, and not be written for its next time. */
  @Test
  void aRepeatingJobThatCannotBeWrittenKeepsNoOtherFromItsTime() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobScheduler scheduler = started.adapter().createJobSchedulerStore().getJobScheduler("JMS");
      scheduler.schedule("again", payload("p"), "", 1, 1, 2);
      scheduler.schedule("once", payload("p"), 1);
      awaitAllDue(scheduler);
    }
    long free = directory.toFile().getUsableSpace();
    LeveePersistenceAdapter full = leveeIn(directory);
    full.setDiskReserve(String.valueOf(free + free / 2));
    full.start();
    try {
      JobSchedulerStore jobs = full.createJobSchedulerStore();
      JobScheduler scheduler = dispatching(jobs, (id, payload) -> fired.add(id));
      await().until(() -> ids(scheduler.getAllJobs()).equals(List.of("again")));
      jobs.stop();
      assertThat(fired).containsExactly("again", "once");
    } finally {
      full.stop();
    }
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      JobScheduler scheduler = dispatching(jobs, (id, payload) -> fired.add(id));
      await().until(() -> scheduler.getAllJobs().isEmpty());
      jobs.stop();
    }
    assertThat(fired).containsExactly("again", "once", "again", "again", "again");
  }

  @Test
  void aMessageWhoseWriteFailedAndHappenedIsNotStoredAgain() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      DestinationStore orders = (DestinationStore) started.queue("orders");
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      JobScheduler scheduler =
          dispatching(
              jobs,
              (id, payload) -> {
                fired.add(id);
                if (fired.size() == 1) {
                  storeWithoutAnAnswer(orders);
                } else {
                  store(orders);
                }
              });
      scheduler.schedule("a", payload("a"), 1);

      await().until(() -> fired.size() == 2 && scheduler.getAllJobs().isEmpty());
      assertThat(orders.getMessageCount()).isOne();
      jobs.stop();
    }
  }

  /** As when the store fails after the write: nobody is told that it happened. */
  private static void storeWithoutAnAnswer(DestinationStore queue) {
    FiredJob job = FiredJob.current().orElseThrow();
    try {
      queue
          .gate()
          .run(store -> {
            StoreTransaction transaction = store.begin();
            transaction.enqueue(
                queue.storeDestination(),
                io.levee.store.Message.of(Bytes.utf8("h"), Bytes.utf8("b")));
            job.noteStoredIn(queue.id(), transaction);
            transaction.commit(CommitDurability.SYNC);
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    job.refused(new IOException("the store has failed"));
  }

  @Test
  void jobsThatAreDueTogetherAreFiredInTheOrderInWhichTheyWereScheduled() throws Exception {
    List<String> expected = new ArrayList<>();
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      for (int number = 0; number < 300; number++) {
        expected.add("job " + number);
        jobs.getJobScheduler("JMS").schedule("job " + number, payload("p"), 1);
      }
      JobScheduler scheduler = dispatching(jobs, (id, payload) -> fired.add(id));

      await().until(() -> scheduler.getAllJobs().isEmpty());
      assertThat(fired).containsExactlyElementsOf(expected);
      jobs.stop();
    }
  }

  @Test
  void jobsOfTheSameIdAreToldApart() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobScheduler first = started.adapter().createJobSchedulerStore().getJobScheduler("JMS");
      first.schedule("ID:1", payload("before"), AN_HOUR);
      started.restart();

      JobScheduler scheduler = started.adapter().createJobSchedulerStore().getJobScheduler("JMS");
      scheduler.schedule("ID:1", payload("after"), AN_HOUR);
      scheduler.schedule("ID:11", payload("another"), AN_HOUR);

      assertThat(ids(scheduler.getAllJobs())).hasSize(3).doesNotHaveDuplicates();
      scheduler.remove("ID:1");
      assertThat(scheduler.getAllJobs())
          .extracting(job -> new String(job.getPayload(), StandardCharsets.UTF_8))
          .containsExactlyInAnyOrder("after", "another");
      scheduler.remove("unknown");
      assertThat(scheduler.getAllJobs()).hasSize(2);
    }
  }

  @Test
  void jobsAreListedAndRemovedByTheTimeAtWhichTheyAreDue() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobScheduler scheduler = started.adapter().createJobSchedulerStore().getJobScheduler("JMS");
      assertThat(scheduler.getNextScheduleTime()).isEqualTo(-1);
      assertThat(scheduler.getNextScheduleJobs()).isEmpty();
      for (int hour = 1; hour <= 5; hour++) {
        scheduler.schedule("in " + hour, payload("p"), hour * AN_HOUR);
      }
      long first = scheduler.getNextScheduleTime();

      assertThat(ids(scheduler.getNextScheduleJobs())).containsExactly("in 1");
      assertThat(ids(scheduler.getAllJobs(first + 1, first + 3 * AN_HOUR - 1_000)))
          .containsExactly("in 2", "in 3");
      scheduler.removeAllJobs(first + 1, first + 3 * AN_HOUR - 1_000);
      scheduler.remove(first);
      assertThat(ids(scheduler.getAllJobs())).containsExactly("in 4", "in 5");
      scheduler.removeAllJobs();
      assertThat(scheduler.getAllJobs()).isEmpty();
    }
  }

  @Test
  void aListWalksOverMoreJobsThanAPageHolds() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobScheduler scheduler = started.adapter().createJobSchedulerStore().getJobScheduler("JMS");
      for (int number = 100; number < 350; number++) {
        scheduler.schedule("" + number, payload("p"), AN_HOUR + number * 1_000L);
      }

      List<Job> jobs = scheduler.getAllJobs();
      assertThat(jobs).hasSize(250);
      assertThat(ids(jobs)).isSorted().doesNotHaveDuplicates();
      assertThat(jobs.get(249).getJobId()).isEqualTo("349");
    }
  }

  @Test
  void aJobThatIsFiredDuringAWalkAndWaitsForItsNextTimeIsListedOnce() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      JobScheduler scheduler = jobs.getJobScheduler("JMS");
      for (int number = 0; number < 150; number++) {
        scheduler.schedule("" + number, payload("p"), AN_HOUR);
      }
      scheduler.schedule("again", payload("p"), "", 1, 2 * AN_HOUR, 1);
      Iterator<Job> walk = scheduler.getAllJobs().iterator();
      List<Job> listed = new ArrayList<>(List.of(walk.next()));

      dispatching(jobs, (id, payload) -> fired.add(id));
      await().until(() -> ids(scheduler.getAllJobs()).get(150).equals("again"));

      walk.forEachRemaining(listed::add);
      assertThat(ids(listed)).hasSize(151).doesNotHaveDuplicates();
      jobs.stop();
    }
  }

  @Test
  void jobsThatWereAddedAndRemovedLeaveNoKey() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      JobSchedulerStore jobs = started.adapter().createJobSchedulerStore();
      JobScheduler scheduler = jobs.getJobScheduler("JMS");
      int count = Integer.getInteger("levee.jobs", 3_000);
      addByManyThreads(scheduler, count);
      assertThat(scheduler.getAllJobs()).hasSize(count);
      scheduler.removeAllJobs();
      jobs.stop();
    }
    assertThat(keysBeside()).isZero();
  }

  private static void addByManyThreads(JobScheduler scheduler, int count) throws Exception {
    AtomicInteger next = new AtomicInteger();
    Callable<Void> adding =
        () -> {
          for (int number = next.getAndIncrement(); number < count; ) {
            scheduler.schedule("job " + number, payload("p"), AN_HOUR + number);
            number = next.getAndIncrement();
          }
          return null;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
      for (Future<Void> done : threads.invokeAll(Collections.nCopies(16, adding))) {
        done.get();
      }
    }
  }

  /** How many items the store holds beside the one that numbers start from. */
  private long keysBeside() {
    byte[] items = {0x50};
    long[] count = new long[1];
    try (Engine engine =
        LevelDbEngine.openExisting(directory.resolve("store"), EngineOptions.defaults()).engine()) {
      engine.scan(
          KeyRange.prefix(items),
          (key, value) -> {
            count[0] += key.length > 5 ? 1 : 0; // a shorter one is a fence
            return true;
          });
    }
    return count[0] - 2; // the numbering of jobs, and the limit of the broker's sequence
  }

  @Test
  void deletingAllMessagesAtAStartLeavesScheduledOnes() throws Exception {
    try (StartedAdapter started = new StartedAdapter(directory)) {
      StartedAdapter.sendAll(started.queue("orders"), 1, 3);
      handle(started.adapter())
          .gate()
          .run(store -> store.topics().create("topic://news", TopicOptions.KEEP_ALL));
      started
          .adapter()
          .createJobSchedulerStore()
          .getJobScheduler("JMS")
          .schedule("a", payload("p"), AN_HOUR);
    }
    LeveePersistenceAdapter adapter = leveeIn(directory);
    adapter.deleteAllMessages();
    adapter.start();
    try {
      assertThat(adapter.getDestinations()).isEmpty();
      List<TopicInfo> topics = handle(adapter).gate().call(store -> store.topics().list());
      assertThat(topics).isEmpty();
      JobScheduler scheduler = adapter.createJobSchedulerStore().getJobScheduler("JMS");
      assertThat(ids(scheduler.getAllJobs())).containsExactly("a");
    } finally {
      adapter.stop();
    }
  }
}
