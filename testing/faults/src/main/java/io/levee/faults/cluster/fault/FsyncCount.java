package io.levee.faults.cluster.fault;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.harness.Run;
import io.levee.faults.system.Prerequisites;
import io.levee.system.ClusterBuilder;
import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Counts each node's syncs with strace while one producer sends. A round is one commit. */
public final class FsyncCount implements ClusterCampaign {

  private static final String CALLS = "fsync,fdatasync,msync,sync_file_range,syncfs,sync";
  private static final Pattern CALL = Pattern.compile("^\\d+ +\\w+\\(");

  private static final String RAFT_SEGMENT = "/log_inprogress_";

  /** Off the commit path, the store checkpoints every 2 seconds with three syncs. */
  private static final double CHECKPOINT_SYNCS_PER_SECOND = 1.5;

  /** Allows for a new log segment or a compaction. */
  private static final int SLACK = 20;

  @Override
  public String name() {
    return "fsync-count";
  }

  @Override
  public int fullRounds() {
    return 1_000;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    if (!Prerequisites.exists("strace")) {
      throw new IOException("strace is not installed");
    }
  }

  @Override
  public String run(Run run) throws IOException, InterruptedException, JMSException {
    try (TestCluster cluster =
        TestCluster.in(run.directory())
            .adapter("electionTimeoutMillis", 5_000)
            .wrappers(id -> strace(trace(run, id)))
            .build()) {
      TestBroker leader = cluster.launch();
      try (Connection connection = new ActiveMQConnectionFactory(leader.url()).createConnection()) {
        return measure(run, cluster, connection.createSession(Session.AUTO_ACKNOWLEDGE));
      }
    }
  }

  private static String measure(Run run, TestCluster cluster, Session session)
      throws IOException, InterruptedException, JMSException {
    MessageProducer producer = session.createProducer(session.createQueue("orders"));
    producer.send(session.createTextMessage("creates the queue"));
    cluster.awaitCaughtUp();
    long start = System.nanoTime();
    Map<String, Integer> before = new HashMap<>();
    for (String id : ClusterBuilder.NODE_IDS) {
      before.put(id, syncs(run, id).size());
    }
    for (int commit = 0; commit < run.rounds(); commit++) {
      producer.send(session.createTextMessage("order " + commit));
    }
    cluster.awaitCaughtUp();
    Map<String, Long> raftLog = new TreeMap<>();
    Map<String, Long> other = new TreeMap<>();
    for (String id : ClusterBuilder.NODE_IDS) {
      List<String> calls = syncs(run, id).stream().skip(before.get(id)).toList();
      raftLog.put(id, calls.stream().filter(call -> call.contains(RAFT_SEGMENT)).count());
      other.put(id, calls.size() - raftLog.get(id));
    }
    return check(run.rounds(), (System.nanoTime() - start) / 1_000_000_000, raftLog, other);
  }

  private static String check(
      int commits, long seconds, Map<String, Long> raftLog, Map<String, Long> other) {
    String counts =
        "commits=%d seconds=%d raft-log-syncs=%s other-syncs=%s"
            .formatted(commits, seconds, raftLog, other);
    // A follower that lags syncs several entries at once, so only the sum has a lower limit.
    if (raftLog.values().stream().mapToLong(Long::longValue).sum() < 2L * commits) {
      throw new ClusterFailure("A majority cannot have synced each commit: " + counts);
    }
    if (Collections.max(raftLog.values()) > commits + SLACK
        || Collections.max(other.values()) > CHECKPOINT_SYNCS_PER_SECOND * seconds + SLACK) {
      throw new ClusterFailure("A node synced more than once per commit: " + counts);
    }
    return counts;
  }

  private static List<String> syncs(Run run, String id) throws IOException {
    return Files.readAllLines(trace(run, id)).stream().filter(CALL.asPredicate()).toList();
  }

  /** With {@code -D}, the JVM stays the direct child, so it can be killed. */
  private static List<String> strace(Path trace) {
    return List.of(
        "strace",
        "-D",
        "-f",
        "--seccomp-bpf",
        "-qq",
        "-y",
        "--signal=none",
        "--trace=" + CALLS,
        "--output=" + trace);
  }

  private static Path trace(Run run, String id) {
    return run.directory().resolve(id + ".strace");
  }
}
