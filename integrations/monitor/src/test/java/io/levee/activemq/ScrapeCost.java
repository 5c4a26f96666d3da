package io.levee.activemq;

import io.levee.activemq.admin.MonitorAddress;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;

/**
 * The benchmark of {@code scripts/scrape-cost}. It is in the adapter's package so that it can turn
 * the endpoint of one running broker on and off.
 */
final class ScrapeCost {

  private static final int DESTINATIONS = 10_000;
  private static final int PRODUCERS = 4;
  private static final int SHOWN = 500;

  /** Long enough for two samples of the backlog. */
  private static final int ROUND_SECONDS = 11;

  private static final int MAX_WARM_UP_ROUNDS = 20;
  private static final int QUIET_JIT_MILLIS = 100;

  private static final String BODY = "x".repeat(1024);

  private final LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
  private final BrokerService broker = new BrokerService();
  private final LongAdder sent = new LongAdder();
  private long longestScrapeNanos;
  private long series;

  private ScrapeCost() {}

  /** Takes a directory and the number of pairs of rounds. */
  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
      System.err.println("scrape-cost: " + e);
      Runtime.getRuntime().halt(1);
    });
    ScrapeCost run = new ScrapeCost();
    run.start(Path.of(arguments[0]));
    run.measure(Integer.parseInt(arguments[1]));
    Runtime.getRuntime().halt(0);
  }

  private void start(Path directory) throws Exception {
    PolicyEntry noExpiryScans = new PolicyEntry();
    noExpiryScans.setExpireMessagesPeriod(0);
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(noExpiryScans);
    broker.setDestinationPolicy(policies);
    broker.setDataDirectoryFile(directory.toFile());
    broker.setUseJmx(false);
    broker.setAdvisorySupport(false);
    broker.setPersistenceAdapter(adapter);
    broker.addConnector("tcp://127.0.0.1:0");
    broker.start();

    Session session = connect().createSession(Session.SESSION_TRANSACTED);
    MessageProducer producer = session.createProducer(null);
    for (int number = 0; number < DESTINATIONS; number++) {
      producer.send(session.createQueue("backlog." + number), session.createTextMessage(BODY));
      session.commit();
    }
    for (int number = 0; number < PRODUCERS; number++) {
      Session consuming = connect().createSession();
      Queue queue = consuming.createQueue("load." + number);
      consuming.createConsumer(queue).setMessageListener(message -> {});
      Session producing = connect().createSession();
      new Thread(() -> produce(producing, queue)).start();
    }
  }

  private Connection connect() throws Exception {
    int port = broker.getTransportConnectors().get(0).getServer().getSocketAddress().getPort();
    Connection connection =
        new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port).createConnection();
    connection.start();
    return connection;
  }

  /** Keeps changing the largest backlogs, so that every sample has to read them again. */
  private void produce(Session session, Queue queue) {
    try {
      MessageProducer producer = session.createProducer(null);
      for (long count = 0; ; count++) {
        Queue target =
            count % 20 == 0 ? session.createQueue("backlog." + count / 20 % SHOWN) : queue;
        producer.send(target, session.createTextMessage(BODY));
        sent.increment();
      }
    } catch (JMSException e) {
      throw new IllegalStateException(e);
    }
  }

  private void measure(int pairs) throws Exception {
    warmUp();
    double[] ratios = new double[pairs];
    for (int pair = 0; pair < pairs; pair++) {
      boolean onFirst = pair % 2 == 0;
      double first = onFirst ? rateWithEndpoint() : rate(0);
      double second = onFirst ? rate(0) : rateWithEndpoint();
      ratios[pair] = onFirst ? first / second : second / first;
      System.out.printf(
          Locale.ROOT, "%.0f and %.0f msg/s: on/off %.3f%n", first, second, ratios[pair]);
    }
    double mean = Arrays.stream(ratios).average().orElseThrow();
    double squares = Arrays.stream(ratios).map(ratio -> (ratio - mean) * (ratio - mean)).sum();
    System.out.printf(
        Locale.ROOT,
        "Throughput on/off: %.3f, standard error %.3f. Longest scrape: %d ms, with %d series.%n",
        mean,
        Math.sqrt(squares / (pairs - 1) / pairs),
        longestScrapeNanos / 1_000_000,
        series);
  }

  /** Runs with the endpoint until the JIT is quiet. On two cores it competes with the broker. */
  private void warmUp() throws Exception {
    CompilationMXBean jit = ManagementFactory.getCompilationMXBean();
    int rounds = 0;
    for (int quiet = 0; quiet < 2 && rounds < MAX_WARM_UP_ROUNDS; rounds++) {
      long before = jit.getTotalCompilationTime();
      rateWithEndpoint();
      quiet = jit.getTotalCompilationTime() - before < QUIET_JIT_MILLIS ? quiet + 1 : 0;
    }
    System.out.printf(Locale.ROOT, "Warm-up: %d s%n", rounds * ROUND_SECONDS);
  }

  private double rateWithEndpoint() throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    adapter.monitor().open(MonitorAddress.parse(String.valueOf(port)));
    adapter
        .monitor()
        .watch(
            new BrokerState(
                broker,
                null,
                adapter.handle(),
                adapter.node(),
                adapter.getDirectory(),
                SHOWN,
                adapter::flowControlReasons));
    try {
      return rate(port);
    } finally {
      adapter.monitor().close(false);
    }
  }

  /** Scrapes {@code port} every second, unless it is 0. */
  private double rate(int port) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    long before = sent.sum();
    for (int second = 0; second < ROUND_SECONDS; second++) {
      Thread.sleep(1000);
      if (port != 0) {
        scrape(port);
      }
    }
    return (sent.sum() - before) * 1e9 / (System.nanoTime() - begin);
  }

  private void scrape(int port) throws IOException {
    long begin = System.nanoTime();
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      String page = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      longestScrapeNanos = Math.max(longestScrapeNanos, System.nanoTime() - begin);
      series = Math.max(series, page.lines().filter(line -> !line.startsWith("#")).count());
    }
  }
}
