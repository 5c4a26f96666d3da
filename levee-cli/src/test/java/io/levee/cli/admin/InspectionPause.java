package io.levee.cli.admin;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.cli.Main;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;

/**
 * The benchmark of {@code scripts/inspect-pause}, which runs this file without the test classes.
 */
final class InspectionPause {

  private static final Destination BACKLOG = Destination.queue("orders");
  private static final Destination TRAFFIC = Destination.queue("traffic");

  private static final int STATS_ROUNDS = 7;

  /** Each of these many customers has the same share of a search's messages. */
  private static final int CUSTOMERS = 100_000;

  private record Row(String name, double seconds, long commits, double longestMillis) {}

  private final Random random = new Random(1);
  private final Path work;
  private MessageStore store;
  private Position previous;

  /** Makes one synced commit. */
  private Callable<?> traffic = this::sendAndAcknowledge;

  private InspectionPause(Path work) {
    this.work = work;
  }

  public static void main(String[] args) throws Exception {
    Path work = Path.of(args[0]);
    InspectionPause benchmark = new InspectionPause(work);
    Files.createDirectory(work.resolve("tmp"));
    if (List.of(args).contains("search")) {
      benchmark.search(Long.parseLong(args[1]));
      return;
    }
    try (MessageStore store =
        LevelDbMessageStore.open(work.resolve("data"), StoreOptions.DEFAULT)) {
      benchmark.store = store;
      benchmark.fillAndCompareStats(Long.parseLong(args[1]));
      if (args.length == 2) {
        benchmark.run();
      }
    }
  }

  private void fillAndCompareStats(long messages) throws Exception {
    fill(0);
    double empty = medianStatsSeconds();
    fill(messages);
    double full = medianStatsSeconds();
    System.out.printf(
        Locale.ROOT, "stats: %.2f s empty, %.2f s full, ratio %.2f%n", empty, full, full / empty);
  }

  private double medianStatsSeconds() throws Exception {
    List<Double> seconds = new ArrayList<>();
    for (int round = 0; round < STATS_ROUNDS; round++) {
      seconds.add(measure("stats", levee("stats", "data")).seconds());
    }
    return seconds.stream().sorted().toList().get(STATS_ROUNDS / 2);
  }

  private void run() throws Exception {
    List<Row> rows = new ArrayList<>();
    rows.add(measure("idle", List.of("sleep", "5")));
    Row first = measure("backup", levee("backup", "data", "first"));
    rows.add(first);
    rows.add(measure("stats", levee("stats", "data")));
    rows.add(measure("xa list", levee("xa", "list", "data")));
    // Matches nothing, so that it reads the whole queue.
    rows.add(measure("browse", levee("browse", "data", "orders", "--selector", "storedAt < 0")));
    rows.add(measure("check", levee("check", "data")));
    rows.add(measure("export", levee("export", "data", "export.jsonl")));
    Row last = measure("backup", levee("backup", "data", "last"));
    rows.add(last);
    print(rows, Math.max(first.longestMillis(), last.longestMillis()));
  }

  /** Runs each command that searches bodies beside a producer of a real broker. */
  private void search(long messages) throws Exception {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(work.resolve("data").toFile());
    BrokerService broker = new BrokerService();
    broker.setDataDirectoryFile(work.resolve("broker").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseJmx(false);
    broker.getSystemUsage().getMemoryUsage().setLimit(128 << 20);
    TransportConnector connector = broker.addConnector("tcp://127.0.0.1:0");
    broker.start();
    try (Connection connection =
        new ActiveMQConnectionFactory(connector.getConnectUri()).createConnection()) {
      sendOrders(connection.createSession(Session.SESSION_TRANSACTED), messages);
      Session session = connection.createSession();
      MessageProducer producer = session.createProducer(session.createQueue(TRAFFIC.name()));
      traffic =
          () -> {
            producer.send(session.createTextMessage(order(0)));
            return null;
          };
      long each = (messages + CUSTOMERS - 1) / CUSTOMERS;
      List<Row> rows = new ArrayList<>();
      rows.add(measure("idle", List.of("sleep", "5")));
      // Reads the same messages and more, and searches nothing.
      Row backup = measure("backup", levee("backup", "data", "first"));
      rows.add(backup);
      rows.add(find(each + " messages? shown", "browse", "data", "orders"));
      rows.add(
          find("Exported " + each + " ", "export", "data", "found.jsonl", "--destination=orders"));
      rows.add(
          find(
              "Moved " + each + " ", "move", "data", "orders", "--to=parked", "--online", "--yes"));
      measure(
          "move back",
          levee("move", "data", "parked", "--to=orders", "--all", "--online", "--yes"));
      rows.add(find("Deleted " + each + " ", "delete", "data", "orders", "--online", "--yes"));
      print(rows, backup.longestMillis());
    } finally {
      broker.stop();
    }
  }

  private void sendOrders(Session session, long messages) throws JMSException {
    MessageProducer producer = session.createProducer(session.createQueue(BACKLOG.name()));
    for (long number = 0; number < messages; number++) {
      producer.send(session.createTextMessage(order(number % CUSTOMERS)));
      if (number % 200 == 199) {
        session.commit();
      }
    }
    session.commit();
  }

  /** 1 KiB of JSON that does not compress, with the customer at its end. */
  private String order(long customer) {
    byte[] items = new byte[741];
    random.nextBytes(items);
    return String.format(
        Locale.ROOT,
        "{\"items\": \"%s\", \"customer\": \"C-%06d\"}",
        Base64.getEncoder().encodeToString(items),
        customer);
  }

  /** Searches for the first customer, and requires the {@code result}. */
  private Row find(String result, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(levee(arguments));
    command.addAll(List.of("--contains", "C-000000", "--limit", "500"));
    Row row = measure(arguments[0], command);
    String log = Files.readString(work.resolve("log"));
    if (!Pattern.compile(result).matcher(log).find()) {
      throw new IOException(arguments[0] + " did not print '" + result + "': " + log);
    }
    return row;
  }

  private static void print(List<Row> rows, double backupMillis) {
    System.out.println("During    Wall (s)  Commits/s  Longest commit (ms)  Ratio");
    for (Row row : rows) {
      System.out.printf(
          Locale.ROOT,
          "%-8s %9.1f %10.0f %20.1f %6.2f%n",
          row.name(),
          row.seconds(),
          row.commits() / row.seconds(),
          row.longestMillis(),
          row.longestMillis() / backupMillis);
    }
  }

  private void fill(long messages) {
    store.declare(BACKLOG);
    store.declare(TRAFFIC);
    for (long left = messages; left > 0; ) {
      StoreTransaction sends = store.begin();
      for (int number = 0; number < 1_000 && left > 0; number++, left--) {
        sends.enqueue(BACKLOG, message());
      }
      sends.commit();
    }
  }

  private Message message() {
    byte[] body = new byte[1024];
    random.nextBytes(body);
    return Message.of(Bytes.EMPTY, Bytes.copyOf(body));
  }

  private List<String> levee(String... arguments) {
    return Stream.concat(
            Stream.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-Djava.io.tmpdir=tmp",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()),
            Stream.of(arguments))
        .toList();
  }

  private Position sendAndAcknowledge() {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(TRAFFIC, message());
    if (previous != null) {
      transaction.acknowledge(previous);
    }
    previous = transaction.commit().outcomes().get(0).position().orElseThrow();
    return previous;
  }

  private Row measure(String name, List<String> command) throws Exception {
    // Earlier results are kept: freeing them would pause the commits of this step.
    start(List.of("sync")).waitFor();
    Process process = start(command);
    long began = System.nanoTime();
    long longest = 0;
    long commits = 0;
    for (; process.isAlive(); commits++) {
      long before = System.nanoTime();
      traffic.call();
      longest = Math.max(longest, System.nanoTime() - before);
    }
    Row row = new Row(name, (System.nanoTime() - began) / 1e9, commits, longest / 1e6);
    if (process.exitValue() != 0) {
      throw new IOException(name + " failed: " + Files.readString(work.resolve("log")));
    }
    try (Stream<Path> temporary = Files.list(work.resolve("tmp"))) {
      List<Path> left = temporary.toList();
      if (!left.isEmpty()) {
        throw new IOException(name + " left " + left);
      }
    }
    return row;
  }

  private Process start(List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .directory(work.toFile())
        .redirectErrorStream(true)
        .redirectOutput(work.resolve("log").toFile())
        .start();
  }
}
