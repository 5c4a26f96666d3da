package io.levee.faults.cluster.fault;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.system.ClusterBuilder;
import jakarta.jms.Connection;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Counts each node's syncs with strace while one producer sends. */
public final class FsyncCount implements Workload {
  public static final Option COMMITS = Option.count("--commits", 1_000, "sends that are counted");

  private static final String CALLS = "fsync,fdatasync,msync,sync_file_range,syncfs,sync";
  private static final Pattern CALL = Pattern.compile("^\\d+ +\\w+\\(");
  private static final String RAFT_SEGMENT = "/log_inprogress_";

  /** Off the commit path, the store checkpoints every 2 seconds with three syncs. */
  private static final double CHECKPOINT_SYNCS_PER_SECOND = 1.5;

  /** Allows for a new log segment or a compaction. */
  private static final int SLACK = 20;

  private final Run run;
  private final Brokers brokers;

  public FsyncCount(Run run, Brokers brokers) {
    this.run = run;
    this.brokers = brokers;
    // With -D, the JVM stays the direct child, so it can be killed.
    brokers
        .settings()
        .adapter("electionTimeoutMillis", 5_000)
        .wrappers(id ->
            List.of(
                "strace",
                "-Dfqqy",
                "--seccomp-bpf",
                "--signal=none",
                "--trace=" + CALLS,
                "--output=" + trace(id)));
  }

  @Override
  public void start() {}

  @Override
  public void finish() throws Exception {
    int commits = run.options().number(COMMITS);
    Map<String, Integer> before = new HashMap<>();
    long start;
    try (Connection connection =
        new ActiveMQConnectionFactory(brokers.active().url()).createConnection()) {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(session.createQueue("orders"));
      producer.send(session.createTextMessage("creates the queue"));
      brokers.recover();
      start = System.nanoTime();
      for (String id : ClusterBuilder.NODE_IDS) {
        before.put(id, syncs(id).size());
      }
      for (int commit = 0; commit < commits; commit++) {
        producer.send(session.createTextMessage("order " + commit));
      }
      brokers.recover();
    }
    double allowed =
        CHECKPOINT_SYNCS_PER_SECOND * Duration.ofNanos(System.nanoTime() - start).toSeconds()
            + SLACK;
    long sum = 0;
    for (String id : ClusterBuilder.NODE_IDS) {
      List<String> calls = syncs(id).stream().skip(before.get(id)).toList();
      long raftLog = calls.stream().filter(call -> call.contains(RAFT_SEGMENT)).count();
      long other = calls.size() - raftLog;
      String counts =
          "node %s: commits=%d raft-log-syncs=%d other-syncs=%d"
              .formatted(id, commits, raftLog, other);
      run.print(counts);
      Finding.WRONG_SYNCS.unless(
          raftLog <= commits + SLACK && other <= allowed,
          "More than one sync per commit on " + counts);
      sum += raftLog;
    }
    // A follower that lags syncs several entries at once, so only the sum has a lower limit.
    Finding.WRONG_SYNCS.unless(
        sum >= 2L * commits,
        "With %d syncs, a majority cannot have synced each commit".formatted(sum));
  }

  private List<String> syncs(String id) throws IOException {
    return Files.readAllLines(trace(id)).stream().filter(CALL.asPredicate()).toList();
  }

  private Path trace(String id) {
    return run.directory().resolve(id + ".strace");
  }
}
