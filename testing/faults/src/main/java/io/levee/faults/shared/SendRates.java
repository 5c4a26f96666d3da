package io.levee.faults.shared;

import io.levee.faults.harness.Check;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.activemq.ActiveMQConnectionFactory;

/**
 * Measures the synchronous sends of a Levee and a KahaDB broker with default settings on one mount.
 * They take turns, so that other load on the machine affects both.
 */
public final class SendRates implements Topology {
  public static final Option SENDERS =
      Option.count("--senders", 1, "connections that send at once");

  public static final Check<SendRates> CHECK =
      new Check<>() {
        @Override
        public void afterRound(Run run, SendRates rates) throws Exception {
          rates.compare();
        }

        @Override
        public void atEnd(Run run, SendRates rates) {
          double[] sorted =
              rates.ratios.stream().skip(1).mapToDouble(ratio -> ratio).sorted().toArray();
          int count = sorted.length;
          run.print(
              String.format(
                  Locale.ROOT,
                  "Levee / KahaDB: median %.2f, range %.2f to %.2f",
                  (sorted[(count - 1) / 2] + sorted[count / 2]) / 2,
                  sorted[0],
                  sorted[count - 1]));
        }
      };

  private static final Duration TURN = Duration.ofSeconds(5);

  private final Run run;
  private final Map<Store, TestBroker> brokers = new EnumMap<>(Store.class);
  private final Map<Store, List<Session>> senders = new EnumMap<>(Store.class);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final byte[] body = new byte[1024];

  /** The first is that of the warm-up. */
  private final List<Double> ratios = new ArrayList<>();

  public SendRates(Run run) {
    this.run = run;
    run.random().nextBytes(body);
  }

  @Override
  public void start() throws Exception {
    String index = run.options().text(Options.INDEX);
    for (Store store : Store.values()) {
      String name = Fault.label(store);
      TestBroker broker =
          new TestBroker(store, Path.of(Lab.TEMPORARY, name))
              .storeIn(Path.of(Lab.MOUNTS, "a", name))
              .with(service -> service.setBrokerName(name))
              .withLevee(adapter -> adapter.setIndex(index));
      brokers.put(store, broker);
      broker.start();
      senders.put(store, new ArrayList<>());
      // Without TCP, which is slow in a lab. The broker's stop closes the connections.
      var factory = new ActiveMQConnectionFactory("vm://" + name + "?create=false");
      for (int i = 0; i < run.options().number(SENDERS); i++) {
        senders.get(store).add(factory.createConnection().createSession(Session.AUTO_ACKNOWLEDGE));
      }
    }
  }

  private void compare() throws Exception {
    boolean leveeFirst = ratios.size() % 2 == 1;
    double first = measure(leveeFirst ? Store.LEVEE : Store.KAHADB);
    double second = measure(leveeFirst ? Store.KAHADB : Store.LEVEE);
    double levee = leveeFirst ? first : second;
    double kahaDb = leveeFirst ? second : first;
    run.print(
        String.format(
            Locale.ROOT,
            "%sLevee %.0f, KahaDB %.0f sends/s, ratio %.2f",
            ratios.isEmpty() ? "warm-up: " : "",
            levee,
            kahaDb,
            levee / kahaDb));
    ratios.add(levee / kahaDb);
  }

  private double measure(Store store) throws Exception {
    long start = System.nanoTime();
    List<Callable<Integer>> tasks = new ArrayList<>();
    senders.get(store).forEach(session -> tasks.add(() -> send(session, start)));
    long sent = 0;
    for (Future<Integer> task : threads.invokeAll(tasks)) {
      sent += task.get();
    }
    return sent * 1e9 / (System.nanoTime() - start);
  }

  private int send(Session session, long start) throws JMSException {
    try (MessageProducer producer = session.createProducer(session.createQueue("work"))) {
      int sent = 0;
      for (; System.nanoTime() - start < TURN.toNanos(); sent++) {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body);
        producer.send(message);
      }
      return sent;
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    brokers.values().forEach(TestBroker::close);
  }
}
