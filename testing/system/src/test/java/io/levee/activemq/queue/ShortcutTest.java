package io.levee.activemq.queue;

import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.task;
import static io.levee.Tasks.until;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.activemq.ActiveMQConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** New messages for a consumer that has passed the whole backlog. */
@Tag("slow")
final class ShortcutTest extends LookaheadCase {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConsumerAtTheEndGetsAMessageBeforeItIsStored(boolean cache) throws Exception {
    start(policy -> policy.setUseCache(cache));
    send("other", 0, BACKLOG);
    MessageConsumer consumer =
        session(10, Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE, WANTED);
    Session session = session(1, Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(QUEUE);

    for (int number : List.of(1000, 1001)) {
      Message next = awaitShortcut(message(session, "wanted", number));
      FutureTask<Void> send = task(() -> producer.send(next));
      CompletableFuture<Void> writer = stopWriter();
      try {
        new Thread(send).start();
        if (number == 1000) { // the first dispatch of an unstored message needs a delivery record
          until(() -> allStacks().contains("Receiver.dispatching"));
          writer.complete(null);
        }
        expect(consumer, number, number + 1);
        assertThat(send.isDone() && !writer.isDone()).as("confirmed without a write").isFalse();
      } finally {
        writer.complete(null);
      }
      send.get();
    }

    broker.stop();
    broker.start();
    expect(consumer(10, WANTED), 1000, 1002);
    assertOnlyLeft(0, BACKLOG);
  }

  private static String allStacks() {
    return Arrays.deepToString(Thread.getAllStackTraces().values().toArray());
  }

  /** The store completes no commit until the result is completed. */
  private CompletableFuture<Void> stopWriter() throws Exception {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    StoreTransaction transaction = handle(broker.adapter()).call(MessageStore::begin);
    transaction.beforeVisible(_ -> {
      stopped.complete(null);
      resumed.join();
    });
    var _ = transaction.commitAsync(CommitDurability.BUFFERED);
    stopped.join();
    return resumed;
  }

  /** Each producer mixes the three kinds of send, which reach the consumer on different paths. */
  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false", "3, true"})
  void newMessagesKeepTheOrderOfTheirProducer(int producers, boolean cache) throws Exception {
    start(policy -> policy.setUseCache(cache));
    send("other", 0, BACKLOG);
    MessageConsumer consumer = consumer(5, WANTED);
    List<FutureTask<Void>> tasks = new ArrayList<>();
    for (int id = 1; id <= producers; id++) {
      int first = id * 1000;
      tasks.add(new FutureTask<>(() -> sendInAllWays(first, first + 300)));
      new Thread(tasks.getLast()).start();
    }

    int[] received = new int[producers + 1];
    for (int count = 0; count < producers * 300; count++) {
      int number = receive(consumer);
      assertThat(number % 1000).isEqualTo(received[number / 1000]++);
    }

    for (FutureTask<Void> task : tasks) {
      task.get();
    }
    assertOnlyLeft(0, BACKLOG);
  }

  private Void sendInAllWays(int from, int to) throws JMSException {
    Random random = new Random(from);
    ActiveMQConnection connection = (ActiveMQConnection) broker.connect("");
    Session plain = connection.createSession(Session.AUTO_ACKNOWLEDGE);
    Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
    MessageProducer inTransaction = transacted.createProducer(QUEUE);
    MessageProducer outside = plain.createProducer(QUEUE);
    for (int number = from; number < to; ) {
      if (random.nextInt(3) == 0) {
        for (int end = Math.min(to, number + 1 + random.nextInt(2)); number < end; number++) {
          inTransaction.send(message(transacted, "wanted", number));
        }
        transacted.commit();
      } else {
        connection.setUseAsyncSend(random.nextBoolean());
        outside.send(message(plain, "wanted", number++));
      }
      LockSupport.parkNanos(random.nextInt(3) * 1_000_000L);
    }
    return null;
  }

  @ParameterizedTest
  @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
  void aNewMessageThatItsConsumerLeavesGoesToTheNextOnce(int mode) throws Exception {
    start(policy -> policy.setUseCache(false));
    send("other", 0, BACKLOG);
    Session session = session(1, mode);
    MessageProducer producer = session.createProducer(QUEUE);
    try (Session first = session(10, Session.CLIENT_ACKNOWLEDGE)) {
      MessageConsumer consumer = first.createConsumer(QUEUE, WANTED);
      for (int number = BACKLOG; number < BACKLOG + 5; number++) {
        queue().iterate();
        producer.send(message(session, "wanted", number));
        if (session.getTransacted()) {
          session.commit();
        }
        expect(consumer, number, number + 1);
      }
    }

    awaitClose();
    expectAndClose(consumer(10, null), BACKLOG, BACKLOG + 5);
    assertOnlyLeft(0, BACKLOG);
  }

  @Test
  void aPurgeBesideNewMessagesLeavesNothingOfTheBacklog() throws Exception {
    start(policy -> policy.setUseCache(false));
    session(10_000, Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE, WANTED);
    Session session = session(1, Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(QUEUE);
    for (int round = 0; round < 5; round++) {
      send("other", 0, 5 * BACKLOG);
      queue().iterate();
      queue().iterate();
      Future<Void> purge = inBackground(() -> queue().purge());
      while (!purge.isDone()) {
        producer.send(message(session, "wanted", 1000));
      }

      purge.get();
      try (var browser = session.createBrowser(QUEUE, "JMSType = 'other'")) {
        assertThat(browser.getEnumeration().hasMoreElements()).isFalse();
      }
    }
  }

  @Test
  void theUrgentMessageOfANewTransactionComesFirst() throws Exception {
    start(policy -> policy.setPrioritizedMessages(true));
    send("other", 0, BACKLOG);
    MessageConsumer consumer = consumer(10, WANTED);
    send("wanted", 999, 1000);
    expect(consumer, 999, 1000);
    queue().iterate();

    send("wanted", 1000, 1002, (number, _, producer) -> producer.setPriority(number - 996));

    expect(consumer, 1001, 1002);
    expect(consumer, 1000, 1001);
  }

  /** On a busy machine, a consumer needs several passes to reach the end. */
  private Message awaitShortcut(Message message) throws Exception {
    until(() -> !queue().iterate() && queue().getMessages().isCacheEnabled());
    return message;
  }
}
