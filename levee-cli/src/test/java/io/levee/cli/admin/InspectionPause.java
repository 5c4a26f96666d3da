package io.levee.cli.admin;

import io.levee.cli.Main;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The benchmark of {@code scripts/inspect-pause}, which runs this file without the test classes.
 */
final class InspectionPause {

  private static final Destination BACKLOG = Destination.queue("orders");
  private static final Destination TRAFFIC = Destination.queue("traffic");

  private static final int STATS_ROUNDS = 7;

  private record Row(String name, double seconds, long commits, double longestMillis) {}

  private final Random random = new Random(1);
  private final MessageStore store;
  private final Path work;

  private InspectionPause(MessageStore store, Path work) {
    this.store = store;
    this.work = work;
  }

  public static void main(String[] args) throws Exception {
    Path work = Path.of(args[0]);
    try (MessageStore store =
        LevelDbMessageStore.open(work.resolve("data"), StoreOptions.DEFAULT)) {
      InspectionPause benchmark = new InspectionPause(store, work);
      benchmark.fillAndCompareStats(Long.parseLong(args[1]));
      if (args.length == 2) {
        benchmark.run();
      }
    }
  }

  private void fillAndCompareStats(long messages) throws Exception {
    Files.createDirectory(work.resolve("tmp"));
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

  /** Each commit sends a message and acknowledges the previous one. */
  private Row measure(String name, List<String> command) throws Exception {
    // Earlier results are kept: freeing them would pause the commits of this step.
    start(List.of("sync")).waitFor();
    Process process = start(command);
    long began = System.nanoTime();
    long longest = 0;
    long commits = 0;
    for (Position previous = null; process.isAlive(); commits++) {
      StoreTransaction transaction = store.begin();
      transaction.enqueue(TRAFFIC, message());
      if (previous != null) {
        transaction.acknowledge(previous);
      }
      long before = System.nanoTime();
      previous = transaction.commit().outcomes().get(0).position().orElseThrow();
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
