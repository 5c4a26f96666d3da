package io.levee.perf;

import static io.levee.perf.ByteCosts.READ;
import static io.levee.perf.ByteCosts.WRITE;
import static io.levee.perf.Feature.BODY_BYTES;
import static io.levee.perf.Feature.timed;
import static io.levee.perf.ManagedBroker.QUEUE;
import static io.levee.perf.ManagedBroker.STORED;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.Feature.Side;
import io.levee.perf.Feature.Work;
import io.levee.perf.sample.SampleStore;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.cluster.Peer;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code levee} commands. Each runs in a new JVM, whose start is part of its time. */
final class CommandFeatures {

  private static final int SIZE = 2000;
  private static final ObjectMapper JSON = new ObjectMapper();

  static final List<Feature> ALL =
      List.of(
          row("stats", READ, (bench, n) -> counts(n, "messageCount", "stats", sample(bench, n))),
          row("check", READ, (bench, n) -> counts(1, "ok", "check", sample(bench, n))),
          row(
              "browse",
              READ,
              (bench, n) -> {
                Path store = sample(bench, n);
                return timed(
                    orders(n),
                    () -> levee("browse", store, "orders.0", "--limit", n).get("messages").size());
              }),
          row(
              "backup",
              WRITE,
              (bench, n) -> {
                Path store = sample(bench, n);
                return timed(
                    n,
                    () ->
                        Math.min(
                            n,
                            levee("backup", store, bench.scratch("backup"))
                                    .get("copiedBytes")
                                    .asLong()
                                / BODY_BYTES));
              }),
          row(
              "restore",
              WRITE,
              (bench, n) -> {
                Path backup = output(bench, n, "backup");
                Path to = bench.scratch("restored");
                return timed(n, () -> levee("restore", backup, to), () -> stored(to));
              }),
          row(
              "repair",
              WRITE,
              (bench, n) ->
                  counts(
                      n, "saved", "repair", sample(bench, n), "--to", bench.scratch("repaired"))),
          row(
              "export",
              WRITE,
              (bench, n) ->
                  counts(n, "messages", "export", sample(bench, n), bench.scratch("export"))),
          row(
              "export-kahadb",
              WRITE,
              (bench, n) ->
                  counts(
                      n,
                      "messages",
                      "export",
                      fresh(bench, n),
                      "--kahadb",
                      bench.scratch("kahadb"))),
          row(
              "import",
              WRITE,
              (bench, n) ->
                  counts(
                      n,
                      "messages",
                      "import",
                      output(bench, n, "export"),
                      bench.scratch("new"),
                      "--create")),
          row(
              "convert",
              WRITE,
              (bench, n) -> {
                Path store = fresh(bench, n);
                return timed(n, () -> levee("convert", store, "--to=rocksdb"), () -> stored(store));
              }),
          row(
              "delete",
              WRITE,
              (bench, n) ->
                  edit(orders(n), "delete", fresh(bench, n), "orders.0", "--selector=seq >= 0")),
          row(
              "move",
              WRITE,
              (bench, n) ->
                  edit(orders(n), "move", fresh(bench, n), "orders.0", "--to=parked", "--all")),
          row(
              "move-online",
              WRITE,
              BrokerFeatures.on(
                  "levee",
                  (b, n) -> {
                    JmsSteps.fill(b.jms, STORED, n, JmsSteps.PLAIN);
                    return edit(
                        n,
                        "move",
                        b.active.directory(),
                        STORED.getQueueName(),
                        "--to=parked",
                        "--all",
                        "--online");
                  })),
          row("purge", WRITE, (bench, n) -> edit(orders(n), "purge", fresh(bench, n), "orders.0")),
          row(
              "dlq-retry",
              WRITE,
              (bench, n) -> edit(n / 10, "dlq", "retry", fresh(bench, n), "--all")),
          row("run-now", WRITE, CommandFeatures::runNow),
          new Feature("levee-xa-list", 100, afterStart(READ), CommandFeatures::listBranches),
          new Feature("levee-shell", 100, afterStart(ByteCosts.WRITE_EACH), CommandFeatures::shell),
          BrokerFeatures.row(
              "levee-send",
              100,
              (b, n) ->
                  counts(
                      n,
                      "messages",
                      "send",
                      "--url",
                      b.active.url(),
                      "--queue",
                      QUEUE.getQueueName(),
                      "--count",
                      n)),
          BrokerFeatures.row(
              "levee-receive",
              500,
              (b, n) -> {
                JmsSteps.fill(b.jms, STORED, n, JmsSteps.PLAIN);
                return counts(
                    n,
                    "messages",
                    "receive",
                    "--url",
                    b.active.url(),
                    "--queue",
                    STORED.getQueueName(),
                    "--count",
                    n,
                    "--yes");
              }),
          new Feature("levee-resend", 500, afterStart(WRITE), CommandFeatures::resend));

  private CommandFeatures() {}

  private static Feature row(String command, Side peer, Work work) {
    return new Feature("levee-" + command, SIZE, afterStart(peer), work);
  }

  /** Adds the time of a command that does nothing. */
  static Side afterStart(Side bytes) {
    return new Side(
        "a start and " + bytes.name(),
        true,
        (bench, n) ->
            timed(1, () -> run(List.of(), "stats", "--help").isBlank() ? 0 : 1)
                + bytes.work().seconds(bench, n));
  }

  static double verify(ManagedBroker b, int n) throws Exception {
    JmsSteps.fill(b.jms, QUEUE, n, JmsSteps.PLAIN);
    b.cluster.awaitCaughtUp();
    String peers = b.cluster.peers().stream().map(Peer::toString).collect(Collectors.joining(","));
    return counts(1, "equal", "cluster", "verify", "--allow-plaintext", "--peers", peers);
  }

  private static double runNow(FeatureBench bench, int n) throws Exception {
    Path directory = bench.scratch("store");
    try (MessageStore store = LibraryFeatures.open(directory)) {
      LibraryFeatures.commit(
          store,
          n,
          Feature.BATCH,
          (tx, i) ->
              tx.enqueueAfter(
                  LibraryFeatures.QUEUE, LibraryFeatures.PAYLOAD.message(i), 86_400_000));
    }
    return edit(n, "run-now", directory, LibraryFeatures.QUEUE.name(), "--delayed", "--all");
  }

  private static double listBranches(FeatureBench bench, int n) throws Exception {
    Path directory = bench.scratch("store");
    try (MessageStore store = LibraryFeatures.open(directory);
        XaSession session = new XaResourceManager(store).openSession()) {
      for (int i = 0; i < n; i++) {
        LibraryFeatures.prepare(session);
      }
    }
    return timed(n, () -> levee("xa", "list", directory).size());
  }

  private static double shell(FeatureBench bench, int n) throws Exception {
    List<String> input = new ArrayList<>();
    input.add("DEFINE NAMESPACE n; USE NAMESPACE n; DEFINE DATABASE d; USE DATABASE d;");
    input.add("DEFINE TOPIC t;");
    input.addAll(
        Collections.nCopies(n, "CREATE t = {text: '%s'};".formatted("x".repeat(BODY_BYTES))));
    return timed(
        n,
        () ->
            run(input, "shell", "--create", bench.scratch("store"))
                .lines()
                .filter(line -> line.contains("\"position\""))
                .count());
  }

  private static double resend(FeatureBench bench, int n) throws Exception {
    Path file =
        bench.shared(
            "orders" + n,
            Path.class,
            to -> {
              levee("export", sample(bench, n), to, "--destination=queue://orders.0");
              return to;
            });
    return BrokerFeatures.on(
            "levee",
            (b, _) ->
                timed(
                    orders(n),
                    () ->
                        levee(
                            "resend",
                            file,
                            "--again",
                            "--url",
                            b.active.url(),
                            "--queue",
                            QUEUE.getQueueName()),
                    () -> b.size(QUEUE)))
        .seconds(bench, n);
  }

  /** Returns a store of {@code n} messages that must not be changed. */
  private static Path sample(FeatureBench bench, int n) throws Exception {
    return bench.shared("sample" + n, Path.class, directory -> write(directory, n));
  }

  private static Path fresh(FeatureBench bench, int n) throws Exception {
    return write(bench.scratch("store"), n);
  }

  private static Path write(Path directory, int n) throws Exception {
    SampleStore.write(directory, new SampleStore.Shape(n, BODY_BYTES, 1, 0, 1000), _ -> {});
    return directory;
  }

  /** Returns the backup or the export of a {@link #sample}. */
  private static Path output(FeatureBench bench, int n, String command) throws Exception {
    return bench.shared(
        command + n,
        Path.class,
        to -> {
          levee(command, sample(bench, n), to);
          return to;
        });
  }

  /** Returns how many of a sample's messages are in its queue. */
  private static int orders(int n) {
    return n - n / 10 - (n + 1) / 10;
  }

  private static long stored(Path directory) {
    try (MessageStore store =
        LevelDbMessageStore.openReadOnly(directory.resolve("store"), StoreOptions.DEFAULT)) {
      return store.destinations().stream().mapToLong(DestinationInfo::messageCount).sum();
    }
  }

  private static double edit(long changed, Object... words) throws Exception {
    return counts(
        changed, "changed", Stream.concat(Stream.of(words), Stream.of("--yes")).toArray());
  }

  /** Times a command whose JSON must have that count, or 1 for true, in {@code field}. */
  private static double counts(long expected, String field, Object... words) throws Exception {
    return timed(expected, () -> levee(words).required(field).asLong());
  }

  private static JsonNode levee(Object... words) throws Exception {
    return JSON.readTree(run(List.of(), words));
  }

  private static String run(List<String> input, Object... words) throws Exception {
    Path output = Files.createTempFile("levee", ".json");
    Path errors = Files.createTempFile("levee", ".log");
    Launcher levee =
        Launcher.java(
                List.of(
                    "--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"),
                Class.forName("io.levee.cli.Main"))
            .arguments(Stream.of(words).map(String::valueOf).toList())
            .arguments("--json");
    try (ChildProcess child = levee.outputTo(output).errorsTo(errors).start()) {
      for (String line : input) {
        child.sendLine(line);
      }
      child.closeInput();
      if (child.waitFor() != 0) {
        throw new IOException(
            "levee %s failed: %s".formatted(List.of(words), Files.readString(errors)));
      }
      return Files.readString(output);
    } finally {
      Files.delete(output);
      Files.delete(errors);
    }
  }
}
