package io.levee.perf;

import io.levee.perf.contest.BacklogRun;
import io.levee.perf.contest.PeerJvms;
import io.levee.perf.contest.Trial;
import io.levee.perf.contest.Workload;
import io.levee.perf.peer.QueuePolicy;
import io.levee.perf.process.Build;
import io.levee.perf.result.Environment;
import io.levee.perf.result.Result;
import io.levee.perf.result.Run;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Spread;
import io.levee.perf.result.Turn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** Compares a {@link BacklogRun} with a deep backlog and one with a shallow backlog. */
@Command(
    name = "deep-backlog",
    description = {
      "Fills many queues of a stock broker, kills and restarts it, and drains the queues.",
      "Compares a deep backlog with a smaller one. The limits apply to the peer 'levee'."
    })
final class DeepBacklog extends Scenario {

  private static final double LEAST_RATE_RATIO = 0.8;
  private static final double MOST_RESTART_RATIO = 1.5;
  private static final double LONGEST_GAP_MILLIS = 5_000;
  private static final long TRANSACTION_MESSAGES = 100;

  /** Half of a stock broker's memoryUsage, which is 70 % of 1 GiB. */
  private static final long SHARED_QUEUE_MEMORY_BYTES = (1L << 30) * 35 / 100;

  @Option(names = "--messages", description = "The deep backlog.", defaultValue = "10000000")
  private int messages;

  @Option(
      names = "--reference",
      paramLabel = "MESSAGES",
      description = "The backlog to compare with; 0 for none.",
      defaultValue = "1000000")
  private int reference;

  @Option(names = "--queues", description = "Number of queues.", defaultValue = "1000")
  private int queues;

  @Option(names = "--bytes", description = "Body size in bytes.", defaultValue = "1024")
  private int bodyBytes;

  @Option(
      names = "--clients",
      description = "Connections that send, and later consume, in transactions of 100.",
      defaultValue = "4")
  private int clients;

  @Option(
      names = "--all-at-once",
      description = "Gives all queues a consumer at once, instead of draining queue after queue.")
  private boolean allAtOnce;

  @Option(
      names = "--cold",
      description = "Evicts the store's files from the page cache after the kill. Needs GNU dd.")
  private boolean cold;

  @Option(
      names = "--peers",
      paramLabel = "PEER",
      split = ",",
      description = "The stores to measure, such as levee, kahadb and kahadb-serial.",
      defaultValue = Trial.LEVEE)
  private List<String> peers;

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "Adds the Levee of this built checkout as the peer 'baseline'.",
      showDefaultValue = Visibility.NEVER)
  private Optional<Path> baseline = Optional.empty();

  @Option(
      names = "--queue-memory",
      paramLabel = "BYTES",
      description =
          "Each queue's memoryLimit, for all peers; 0 for none. Default: none for 'levee'. The"
              + " other peers would block, so their queues share half of memoryUsage.",
      showDefaultValue = Visibility.NEVER)
  private Optional<Long> queueMemory = Optional.empty();

  @Option(
      names = "--jvm",
      paramLabel = "OPTION",
      description = "A JVM option for the brokers, after -Xms64M -Xmx1G. Repeatable.",
      showDefaultValue = Visibility.NEVER)
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description =
          "Gives up after this time without a commit if the broker reports blocked sends, and"
              + " otherwise after 12 times as long.",
      defaultValue = "10")
  private double patienceSeconds;

  @Option(
      names = "--results",
      paramLabel = "DIR",
      description = "Directory for the result file, which 'report' reads.",
      defaultValue = "target/levee-perf/results")
  private Path results;

  @Override
  void measure(Workplace workplace) throws IOException, InterruptedException {
    requireValidOptions();
    Path place = Files.createDirectories(workplace.fresh("backlog")).toAbsolutePath();
    PeerJvms jvms = jvms(place);
    Map<String, String> conditions = new LinkedHashMap<>(Versions.measured());
    conditions.putAll(jvms.facts());
    conditions.put("java options", String.join(" ", options()));
    Environment environment = Environment.here(place, conditions);
    Files.createDirectories(results);
    String startedAt = Instant.now().toString();

    // The deep one is first, so that cold clients cannot improve its ratios.
    List<Result> found = new ArrayList<>(List.of(run(messages, place, jvms)));
    if (reference > 0) {
      found.add(0, run(reference, place, jvms));
    }
    judge(found);

    String name = "deep-backlog" + (cold ? "-cold" : "") + (allAtOnce ? "-all-at-once" : "");
    String about =
        "Transacted producers fill the queues in turn. The broker is killed, started in a new JVM"
            + " and drained. Another queue flows during the fill and the drain.";
    Path file = results.resolve(name + ".json");
    new Run(name, "A deep backlog", about, startedAt, environment, found, verdicts()).write(file);
    print("Results are in %s", file);
  }

  private void requireValidOptions() {
    require(queues > 0 && clients > 0, "--queues and --clients must be at least 1");
    require(messages >= queues, "--messages must be at least --queues, which is " + queues);
    require(
        reference == 0 || (reference >= queues && reference < messages),
        "--reference is %d, but must be 0, or at least --queues and less than --messages"
            .formatted(reference));
    require(bodyBytes >= Long.BYTES, "--bytes must be at least 8");
    require(queueMemory.orElse(0L) >= 0, "--queue-memory must not be negative");
    require(patienceSeconds > 0, "--patience must be more than 0");
    require(
        baseline.isPresent() || !peers.contains(Trial.BASELINE),
        "the peer 'baseline' needs --baseline");
  }

  private List<String> options() {
    List<String> options = new ArrayList<>(Workload.STOCK_JVM);
    options.addAll(jvmOptions);
    return options;
  }

  private PeerJvms jvms(Path place) throws IOException {
    List<String> options = options();
    // A killed JVM cannot delete the native library that it extracted.
    options.add(0, "-Djava.io.tmpdir=" + place);
    return PeerJvms.withOptions(options)
        .withBaseline(
            baseline.isPresent()
                ? Optional.of(Build.ofCheckout(baseline.get()))
                : Optional.empty());
  }

  private Result run(long size, Path place, PeerJvms jvms)
      throws IOException, InterruptedException {
    Map<String, Long> values = new LinkedHashMap<>();
    values.put("messages", size);
    values.put("queues", (long) queues);
    values.put("bytes", (long) bodyBytes);
    values.put("threads", (long) clients);
    values.put("together", TRANSACTION_MESSAGES);
    values.put("cold", cold ? 1L : 0L);
    values.put("allAtOnce", allAtOnce ? 1L : 0L);
    queueMemory.ifPresent(bytes -> values.put(QueuePolicy.MEMORY_LIMIT, bytes));
    Setting setting = new Setting(values);

    List<String> names = new ArrayList<>(peers);
    baseline.ifPresent(_ -> names.add(Trial.BASELINE));
    Map<String, BacklogRun> runs = new LinkedHashMap<>();
    for (String peer : names) { // rejects an unknown peer before the first one runs
      long limit =
          queueMemory.orElse(peer.equals(Trial.LEVEE) ? 0 : SHARED_QUEUE_MEMORY_BYTES / queues);
      Setting own = setting.with(Map.of(QueuePolicy.MEMORY_LIMIT, limit));
      Path directory = place.resolve(peer + "-" + size);
      runs.put(peer, new BacklogRun(peer, own, directory, jvms, patienceSeconds));
    }
    Map<String, List<Turn>> turns = new LinkedHashMap<>();
    for (Map.Entry<String, BacklogRun> each : runs.entrySet()) {
      turns.put(each.getKey(), List.of(each.getValue().run()));
    }
    return new Result("backlog", setting, turns);
  }

  /** The last result is that of the deep backlog. */
  void judge(List<Result> found) {
    for (Result result : found) {
      result
          .turns()
          .forEach((peer, turns) ->
              turns.get(0).figures().forEach((key, value) -> report(result, peer, key, value)));
    }
    if (found.size() == 2 && found.get(0).turns().containsKey(Trial.LEVEE)) {
      atLeast("fill_to_reference", ratio(found, BacklogRun.FILL), LEAST_RATE_RATIO, "x");
      atLeast("drain_to_reference", ratio(found, BacklogRun.DRAIN), LEAST_RATE_RATIO, "x");
      atMost("restart_to_reference", ratio(found, BacklogRun.RESTART), MOST_RESTART_RATIO, "x");
    }
  }

  private void report(Result result, String peer, String key, double value) {
    String name = "%s_%d_%s".formatted(peer, result.setting().get("messages"), key);
    switch (peer.equals(Trial.LEVEE) ? key : "") {
      case BacklogRun.COMPLETED -> atLeast(name, value, 1, "run");
      case BacklogRun.BLOCKED -> atMost(name, value, 0, "sends");
      case BacklogRun.GAP -> atMost(name, value, LONGEST_GAP_MILLIS, "ms");
      default -> metric(name, value, "");
    }
  }

  /** NaN, which meets no limit, if a run did not get that far. */
  private static double ratio(List<Result> found, String metric) {
    return found
        .get(1)
        .ratio(Trial.LEVEE, found.get(0), Trial.LEVEE, metric)
        .map(Spread::median)
        .orElse(Double.NaN);
  }
}
