package io.levee.perf;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.activemq.command.ActiveMQQueue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures what one kind of client costs the others, on a stock broker with a heap of 1 GB. */
@Command(
    name = "isolation",
    description =
        "Measures producers and consumers beside a browser, stalled consumers and selectors.")
final class IsolationScenario extends Scenario {

  private static final int BYTES = 1_024;
  private static final int CLIENTS = 4;

  @Option(names = "--browsed", description = "Messages that are browsed.", defaultValue = "1000000")
  private int browsed;

  @Option(names = "--stalled", description = "Stalled consumers.", defaultValue = "200")
  private int stalled;

  @Option(
      names = "--depth",
      description = "Messages in each of their queues.",
      defaultValue = "2000")
  private int depth;

  @Option(names = "--stale", description = "Replies that nobody fetches.", defaultValue = "100000")
  private int stale;

  @Option(names = "--seconds", description = "Length of each measurement.", defaultValue = "15")
  private int seconds;

  @Mixin private BrokerOptions brokers;

  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

  @Override
  void measure(Workplace workplace) throws Exception {
    try (ManagedBroker broker = new ManagedBroker(brokers.single(workplace.fresh("broker")))) {
      if (stalled > 0) {
        besideStalledConsumers(broker);
      }
      if (stale > 0) {
        behindStaleReplies(broker);
      }
      if (browsed > 0) {
        besideABrowser(broker);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void besideStalledConsumers(ManagedBroker broker) throws Exception {
    List<ActiveMQQueue> deep =
        IntStream.range(0, stalled).mapToObj(number -> new ActiveMQQueue("deep" + number)).toList();
    for (ActiveMQQueue queue : deep) {
      JmsSteps.send(broker.jms, queue, depth, BYTES, 1_000, JmsSteps.PLAIN);
    }
    rate(broker, true, this::pause); // warms the JVMs up
    double before = rate(broker, true, this::pause);
    double beside;
    try (Connection connection = broker.active.connect("")) {
      Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
      for (ActiveMQQueue queue : deep) {
        session.createConsumer(queue);
      }
      for (ActiveMQQueue queue : deep) {
        while (broker.view(queue).getInFlightCount() < Math.min(depth, 1_000)) {
          Thread.sleep(10);
        }
      }
      beside = rate(broker, true, this::pause);
      metric("stalled_memory", broker.view().getMemoryPercentUsage(), "%");
    }
    broker.removeQueues();
    double alone = (before + rate(broker, true, this::pause)) / 2;
    metric("stalled_rate_alone", alone, "messages/s");
    atLeast("stalled_rate_kept", beside / alone, 0.8, "x");
    atMost("stalled_memory_afterwards", broker.view().getMemoryPercentUsage(), 0, "%");
  }

  /** Ten callers arrive each second, and each selects its own reply. */
  private void behindStaleReplies(ManagedBroker broker) throws Exception {
    ActiveMQQueue replies = new ActiveMQQueue("replies");
    JmsSteps.send(
        broker.jms,
        replies,
        stale,
        100,
        1_000,
        (_, message, number) -> message.setJMSCorrelationID("stale-" + number));
    List<Future<Double>> calls = new ArrayList<>();
    for (int number = 0; number < 20 * seconds; number++) {
      String id = "call-" + number;
      calls.add(threads.submit(() -> call(broker.jms, replies, id)));
      Thread.sleep(100);
    }
    List<Double> waits = new ArrayList<>();
    for (Future<Double> call : calls) {
      waits.add(call.get());
    }
    waits.sort(null);
    metric("callers_median_wait", waits.get(waits.size() / 2), "s");
    metric("callers_longest_wait", waits.getLast(), "s");
    atMost(
        "callers_without_reply",
        (double) waits.stream().filter(each -> each.isInfinite()).count(),
        0,
        "callers");
    broker.removeQueues();
  }

  private static double call(Connection jms, ActiveMQQueue replies, String id) throws JMSException {
    long begin = System.nanoTime();
    try (Session session = jms.createSession()) {
      MessageConsumer caller = session.createConsumer(replies, "JMSCorrelationID = '" + id + "'");
      Message reply = session.createMessage();
      reply.setJMSCorrelationID(id);
      session.createProducer(replies).send(reply);
      return caller.receive(ManagedBroker.PATIENCE.toMillis()) == null
          ? Double.POSITIVE_INFINITY
          : (System.nanoTime() - begin) / 1e9;
    }
  }

  private void besideABrowser(ManagedBroker broker) throws Exception {
    JmsSteps.send(broker.jms, ManagedBroker.QUEUE, browsed, BYTES, 1_000, JmsSteps.PLAIN);
    double before = rate(broker, false, this::pause);
    double beside = rate(broker, false, () -> browse(broker));
    double alone = (before + rate(broker, false, this::pause)) / 2;
    metric("browse_producers_alone", alone, "messages/s");
    atLeast("browse_producers_kept", beside / alone, 0.5, "x");
  }

  private Void browse(ManagedBroker broker) throws JMSException {
    long begin = System.nanoTime();
    int count = 0;
    try (Connection connection = broker.active.connect("")) {
      Enumeration<?> all =
          connection.createSession().createBrowser(ManagedBroker.QUEUE).getEnumeration();
      for (; all.hasMoreElements(); count++) {
        all.nextElement();
      }
    }
    metric("browse_rate", count / ((System.nanoTime() - begin) / 1e9), "messages/s");
    atLeast("browse_shown", count, browsed, "messages");
    return null;
  }

  private Void pause() throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(seconds));
    return null;
  }

  /** The rate of synchronous persistent sends during {@code work}, each also consumed or not. */
  private double rate(ManagedBroker broker, boolean consumes, Callable<Void> work)
      throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    List<Future<Long>> clients = new ArrayList<>();
    long begin = System.nanoTime();
    for (int client = 0; client < CLIENTS; client++) {
      clients.add(threads.submit(() -> send(broker, consumes, done)));
    }
    try {
      work.call();
    } finally {
      done.set(true);
    }
    long sent = 0;
    for (Future<Long> client : clients) {
      sent += client.get();
    }
    return sent / ((System.nanoTime() - begin) / 1e9);
  }

  private static long send(ManagedBroker broker, boolean consumes, AtomicBoolean done)
      throws JMSException {
    long sent = 0;
    try (Connection connection = broker.active.connect("")) {
      Session session = connection.createSession();
      ActiveMQQueue queue =
          consumes
              ? new ActiveMQQueue("own" + Thread.currentThread().threadId())
              : ManagedBroker.QUEUE;
      MessageProducer producer = session.createProducer(queue);
      MessageConsumer consumer = consumes ? session.createConsumer(queue) : null;
      for (; !done.get(); sent++) {
        producer.send(JmsSteps.message(session, BYTES));
        if (consumes) {
          JmsSteps.receive(consumer, 1);
        }
      }
    }
    return sent;
  }
}
