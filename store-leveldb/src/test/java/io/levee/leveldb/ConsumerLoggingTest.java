package io.levee.leveldb;

import static io.levee.testkit.contract.Commits.put;
import static io.levee.testkit.contract.StoreContractCase.eventually;
import static io.levee.testkit.contract.StoreContractCase.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import io.levee.store.WorkQueueOptions;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.DeliveryHandler;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicSubscription;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failures of handlers, listeners and callbacks, and messages that are given up, are logged. */
class ConsumerLoggingTest {

  private static final Destination JOBS = Destination.queue("jobs");

  private final Logger logger = Logger.getLogger("io.levee.store");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Handler recorder =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          lines.add(line.getLevel() + " " + line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };
  private final MessageStore store = open();

  private static MessageStore open() {
    MessageStore store = MemoryStores.open(new MemoryDisk(), StoreOptions.DEFAULT);
    store.declare(JOBS);
    put(store, JOBS, message("job"));
    store.topics().create("events", TopicOptions.KEEP_ALL).append(TopicMessage.of(Bytes.EMPTY));
    return store;
  }

  @BeforeEach
  void record() {
    logger.addHandler(recorder);
  }

  @AfterEach
  void close() {
    logger.removeHandler(recorder);
    store.close();
  }

  private static Settlement fail(Object delivery, StoreTransaction transaction) {
    throw new IllegalStateException("bug\nsecond line");
  }

  private Topic events() {
    return store.topics().createIfAbsent("events", TopicOptions.KEEP_ALL);
  }

  private void awaitLine(String... parts) {
    eventually()
        .untilAsserted(
            () -> assertThat(lines).anySatisfy(line -> assertThat(line).contains(parts)));
  }

  @Test
  void aQueueHandlersExceptionAndItsDeadLetter() {
    WorkQueue queue = store.workQueue(JOBS, WorkQueueOptions.DEFAULT.deadLetteringTo("failed", 1));

    QueueConsumer.start(store, queue, 1, ConsumerLoggingTest::fail).drain();

    awaitLine("WARNING Attempt 1 at message", "queue://jobs", "bug\\u000asecond line");
    awaitLine("WARNING Moved message", "dead-letter channel failed", "bug");
  }

  @Test
  void aTakeoverAndARejectionWithoutAChannel() {
    WorkQueue queue = store.workQueue(JOBS);
    queue.extend(queue.receive(0).orElseThrow(), 0);

    queue.reject(queue.receive(0).orElseThrow(), "invalid");

    awaitLine("WARNING Redelivering message", "the lease expired");
    awaitLine("WARNING", "no dead-letter channel", "invalid");
  }

  @Test
  void aConsumerThatStops() {
    QueueConsumer.start(store, JOBS, 2, (job, tx) -> Settlement.ACKNOWLEDGE);

    store.remove(JOBS);

    awaitLine("SEVERE The consumer of queue://jobs stopped", "UNKNOWN_DESTINATION");
  }

  @Test
  void aMessageThatKeepsFailingInADefaultGroupDoesNotFloodTheLog() {
    ManualClock clock = new ManualClock(Instant.EPOCH);
    try (MessageStore timed =
        MemoryStores.open(new MemoryDisk(), StoreOptions.DEFAULT.withClock(clock))) {
      Topic topic = timed.topics().create("events", TopicOptions.KEEP_ALL);
      topic.append(TopicMessage.of(Bytes.EMPTY));
      ConsumerGroup group = topic.createGroup("mailer", GroupOptions.withAckDeadlineMillis(30_000));
      List<Integer> deliveries = new CopyOnWriteArrayList<>();
      DeliveryHandler failing =
          (delivery, tx) -> {
            deliveries.add(delivery.deliveries());
            return delivery.deliveries() < 12 ? fail(delivery, tx) : Settlement.ACKNOWLEDGE;
          };

      TopicConsumer.start(timed, group, 1, failing).drain();
      assertThat(deliveries).hasSize(10);

      clock.advance(Duration.ofSeconds(1));
      TopicConsumer.start(timed, group, 1, failing).drain();
      assertThat(deliveries).hasSize(11);

      clock.advance(Duration.ofSeconds(2));
      TopicConsumer.start(timed, group, 1, failing).drain();
      assertThat(deliveries).hasSize(12);
      assertThat(group.info().inFlight()).isZero();
    }
  }

  @Test
  void aTopicHandlersExceptionAndTheMessageThatItsGroupGivesUp() {
    ConsumerGroup group = groupWithDeadLetters();

    TopicConsumer.start(store, group, 1, ConsumerLoggingTest::fail).drain();

    awaitLine("WARNING Delivery 2 of message 1 of topic events to group mailer", "bug");
    awaitLine("WARNING Group mailer gave up on message 1 of topic events after 2 deliveries");
  }

  private ConsumerGroup groupWithDeadLetters() {
    store.topics().create("dead", TopicOptions.KEEP_ALL);
    return events()
        .createGroup(
            "mailer",
            GroupOptions.withAckDeadlineMillis(60_000).givingUpAfter(2).deadLetteringTo("dead"));
  }

  @Test
  void aMessageThatATopicHandlerRejects() {
    TopicConsumer.start(store, groupWithDeadLetters(), 1, (event, tx) -> Settlement.REJECT).drain();

    awaitLine("WARNING Group mailer gave up on message 1 of topic events: it was rejected");
  }

  @Test
  void aRejectedMessageThatItsGroupKeeps() {
    ConsumerGroup group =
        events().createGroup("mailer", GroupOptions.withAckDeadlineMillis(60_000));

    TopicConsumer.start(store, group, 1, (event, tx) -> Settlement.REJECT).drain();

    awaitLine("WARNING Group mailer keeps the rejected message 1 of topic events");
  }

  @Test
  void aListenersException() {
    events().subscribe(Seek.beginning(), page -> fail(page, null));

    awaitLine("SEVERE A topic listener stopped", "bug");
  }

  @Test
  void aListenersExceptionAfterItsSubscriptionWasClosed() {
    CompletableFuture<TopicSubscription> subscription = new CompletableFuture<>();
    subscription.complete(
        events()
            .subscribe(
                Seek.beginning(),
                page -> {
                  subscription.join().close();
                  fail(page, null);
                }));

    awaitLine("WARNING A topic subscription failed while it was closing", "bug");
  }

  @Test
  void aCallbacksExceptionInAnAsynchronousCommit() {
    StoreTransaction transaction = store.begin();
    transaction.beforeVisible(receipt -> fail(receipt, null));

    var _ = transaction.commitAsync(CommitDurability.BUFFERED);

    awaitLine("WARNING A beforeVisible action threw", "bug");
  }

  @Test
  @Tag("slow")
  void theLogReachesStandardErrorWithoutAnySetUp() throws IOException {
    try (ForkedJvm program = ForkedJvm.start(FailingProgram.class)) {
      assertThat(program.readAll())
          .contains("java.lang.IllegalStateException: bug\\u000asecond line");
      assertThat(program.exitCode()).isZero();
    }
  }

  static final class FailingProgram {
    private FailingProgram() {}

    public static void main(String[] args) {
      try (MessageStore store = open()) {
        QueueConsumer.start(store, JOBS, 1, ConsumerLoggingTest::fail).drain();
      }
    }
  }
}
