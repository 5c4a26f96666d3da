package io.levee.activemq;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.leveldb.heap.HeapReserve;
import io.levee.store.StoreException;
import io.levee.system.TestBroker;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.FullHeap;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full heap leaves no broker thread waiting for a failed commit, and ends no background loop. */
@Tag("slow")
final class FullHeapTest {

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final ActiveMQTopic LOG_TOPIC = new ActiveMQTopic("news");

  enum Waiter {
    QUEUE_SEND,
    LOG_TOPIC_SEND,
    READ_AFTER_ONE_WAY_ACK
  }

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"QUEUE_SEND,failed", "LOG_TOPIC_SEND,failed", "READ_AFTER_ONE_WAY_ACK,returned"})
  void waitEndsAndWorkResumesAfterARestart(Waiter waiter, String outcome) throws Exception {
    try (ForkedJvm jvm =
        ForkedJvm.start(
            List.of("-Xmx48m", "-XX:+UseG1GC"),
            Program.class,
            directory.toString(),
            waiter.name())) {
      assertThat(jvm.awaitLine("outcome: ")).isEqualTo(outcome);
    }

    assertWorkResumes();
  }

  private void assertWorkResumes() throws Exception {
    BrokerService broker = start(directory);
    try (Connection connection = connect(broker)) {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      send(session, LOG_TOPIC, "after");
      send(session, QUEUE, "after");
      MessageConsumer consumer = session.createConsumer(QUEUE);
      assertThat(consumer.receive(60_000).getBody(String.class)).isEqualTo("confirmed");
      assertThat(consumer.receive(60_000).getBody(String.class)).isEqualTo("after");
    } finally {
      broker.stop();
    }
  }

  static final class Program {
    private static final CompletableFuture<?> commit = new CompletableFuture<>();

    public static void main(String[] args) {
      try {
        System.out.println("outcome: " + run(Path.of(args[0]), Waiter.valueOf(args[1])));
      } catch (Exception | Error e) { // the broker's threads keep this process alive
        System.out.println("outcome: " + e);
      }
    }

    private static MessageConsumer prefetch(Session session) throws JMSException {
      var consumer = (ActiveMQMessageConsumer) session.createConsumer(QUEUE);
      await().until(() -> consumer.getMessageSize() == 1);
      return consumer;
    }

    private static String run(Path directory, Waiter waiter) throws Exception {
      BrokerService broker = start(directory);
      Session session = connect(broker).createSession(Session.AUTO_ACKNOWLEDGE);
      send(session, QUEUE, "confirmed");
      send(session, LOG_TOPIC, "confirmed");
      // The dispatch needs a commit of its own, so it comes before they stall.
      MessageConsumer consumer = waiter == Waiter.READ_AFTER_ONE_WAY_ACK ? prefetch(session) : null;
      AdapterInternals.replaceAsyncCommits(
          (LeveePersistenceAdapter) broker.getPersistenceAdapter(), () -> commit);
      Callable<Object> call =
          switch (waiter) {
            case QUEUE_SEND -> () -> send(session, QUEUE, "refused");
            case LOG_TOPIC_SEND -> () -> send(session, LOG_TOPIC, "refused");
            case READ_AFTER_ONE_WAY_ACK -> {
              consumer.receive();
              yield () -> broker.getDestination(QUEUE).getMessageStore().getMessageCount();
            }
          };
      FutureTask<Object> task = new FutureTask<>(call);
      Thread thread = new Thread(task);
      thread.start();
      await()
          .until(() ->
              commit.getNumberOfDependents() > 0 && thread.getState() == Thread.State.WAITING);

      HeapReserve.release(); // as if other threads had used it up
      FullHeap.fail(commit, new StoreException(StoreException.Code.STORE_FAILED, "no heap"));

      try {
        task.get(1, MINUTES);
        return "returned";
      } catch (ExecutionException e) {
        return e.getCause() instanceof JMSException ? "failed" : e.toString();
      }
    }
  }

  @Test
  void backgroundThreadsOutliveAFullHeap() throws Exception {
    try (ForkedJvm jvm =
        ForkedJvm.start(List.of("-Xmx48m", "-XX:+UseG1GC"), IdleLeak.class, directory.toString())) {
      String threads = jvm.awaitLine("threads: ");
      assertThat(threads).contains("levee-usage-watch", "JobScheduler:JMS");
      for (String task : List.of("commits", "bases", "watch")) { // they end with their store
        assertThat(threads).containsAnyOf("levee-archive-" + task, "failed=true");
      }
    }

    assertWorkResumes();
  }

  /** Keeps the heap of an idle broker full for a few ticks of each thread. */
  static final class IdleLeak {
    public static void main(String[] args) throws Exception {
      BrokerService broker = create(Path.of(args[0]));
      broker.setSchedulerSupport(true);
      LeveePersistenceAdapter adapter = (LeveePersistenceAdapter) broker.getPersistenceAdapter();
      adapter.setArchiveDirectory(Path.of(args[0], "archive").toString());
      // A checkpoint on the full heap stops the store. That must not stop the broker's threads.
      adapter.setLockKeepAlivePeriod(0);
      DefaultIOExceptionHandler handler = new DefaultIOExceptionHandler();
      handler.setIgnoreAllErrors(true);
      broker.setIoExceptionHandler(handler);
      broker.start();
      send(connect(broker).createSession(Session.AUTO_ACKNOWLEDGE), QUEUE, "confirmed");
      await()
          .atMost(1, MINUTES)
          .until(() ->
              adapter
                  .archiveStatus()
                  .filter(status -> status.restorable() && status.lagCommits() == 0)
                  .isPresent());
      Thread.sleep(1500); // each thread loads its classes in its first tick
      try {
        FullHeap.fill();
      } catch (OutOfMemoryError full) {
        Thread.sleep(2500);
        FullHeap.free();
      }
      Thread.sleep(500); // lets a dying thread end
      String threads = Thread.getAllStackTraces().keySet().toString();
      boolean failed = !adapter.handle().gate().unguarded().status().failure().isEmpty();
      System.out.println("threads: " + threads + " failed=" + failed);
    }
  }

  private static BrokerService start(Path directory) throws Exception {
    BrokerService broker = create(directory);
    if (Files.exists(directory.resolve("archive"))) {
      ((LeveePersistenceAdapter) broker.getPersistenceAdapter())
          .setArchiveDirectory(directory.resolve("archive").toString());
    }
    broker.start();
    return broker;
  }

  private static BrokerService create(Path directory) throws Exception {
    return TestBroker.levee(directory)
        .with(broker -> broker.setBrokerName("full-heap"))
        .with(BrokerSetups.logTopic(LOG_TOPIC.getPhysicalName()))
        .newBroker();
  }

  /** The broker serves this client's requests on the client's own thread. */
  private static Connection connect(BrokerService broker) throws JMSException {
    Connection connection =
        new ActiveMQConnectionFactory(broker.getVmConnectorURI() + "?create=false&async=false")
            .createConnection();
    connection.start();
    return connection;
  }

  private static Void send(Session session, Destination destination, String text)
      throws JMSException {
    session.createProducer(destination).send(session.createTextMessage(text));
    return null;
  }
}
