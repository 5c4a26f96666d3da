package io.levee.faults.cluster.fault;

import io.levee.faults.Commands;
import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.faults.cluster.CampaignFailure;
import io.levee.faults.cluster.ClusterCampaign;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnectionFactory;

/** Counts each node's syncs with strace while one producer sends. A round is one commit. */
public final class FsyncCount implements ClusterCampaign {

  private static final String CALLS = "fsync,fdatasync,msync,sync_file_range,syncfs,sync";
  private static final Pattern CALL = Pattern.compile("^\\d+ +\\w+\\(");

  /** Allows for syncs off the commit path, such as those of a new log segment. */
  private static final int OTHER_SYNCS = 20;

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
    if (!Commands.exists("strace")) {
      throw new IOException("strace is not installed");
    }
  }

  @Override
  public String run(Run run) throws IOException, InterruptedException, JMSException {
    try (BrokerCluster cluster =
        BrokerCluster.in(run.directory())
            .adapter("electionTimeoutMillis", 5_000)
            .wrappers(id -> strace(trace(run, id)))
            .build()) {
      BrokerProcess leader = cluster.start();
      Map<String, Long> syncs = measure(run, cluster, leader);
      String counts = "commits=%d leader=%s syncs=%s".formatted(run.rounds(), leader, syncs);
      // A follower that lags syncs several entries at once, so only the sum has a lower limit.
      if (syncs.values().stream().mapToLong(Long::longValue).sum() < 2L * run.rounds()) {
        throw new CampaignFailure("A majority cannot have synced each commit: " + counts);
      }
      if (syncs.values().stream().anyMatch(count -> count > run.rounds() + OTHER_SYNCS)) {
        throw new CampaignFailure("A node synced more than once per commit: " + counts);
      }
      return counts;
    }
  }

  private static Map<String, Long> measure(Run run, BrokerCluster cluster, BrokerProcess leader)
      throws IOException, InterruptedException, JMSException {
    try (Connection connection = new ActiveMQConnectionFactory(leader.url()).createConnection()) {
      Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(session.createQueue("orders"));
      producer.send(session.createTextMessage("creates the queue"));
      cluster.awaitCaughtUp();
      Map<String, Long> before = syncs(run, cluster);
      for (int commit = 0; commit < run.rounds(); commit++) {
        producer.send(session.createTextMessage("order " + commit));
      }
      cluster.awaitCaughtUp();
      Map<String, Long> syncs = syncs(run, cluster);
      syncs.replaceAll((id, count) -> count - before.get(id));
      return syncs;
    }
  }

  private static Map<String, Long> syncs(Run run, BrokerCluster cluster) throws IOException {
    Map<String, Long> counts = new TreeMap<>();
    for (BrokerProcess node : cluster.nodes()) {
      try (Stream<String> lines = Files.lines(trace(run, node.id()))) {
        counts.put(node.id(), lines.filter(CALL.asPredicate()).count());
      }
    }
    return counts;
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
