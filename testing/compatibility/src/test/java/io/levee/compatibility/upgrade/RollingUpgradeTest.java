package io.levee.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.LeveeCommand;
import io.levee.compatibility.Resources;
import io.levee.compatibility.fixture.ScriptedXaClient;
import io.levee.faults.check.Delivery;
import io.levee.faults.check.Progress;
import io.levee.faults.cluster.load.Queues;
import io.levee.faults.harness.Workload.Pace;
import io.levee.faults.history.History;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.ResponseCorrelator;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.util.IntSequenceGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three broker processes of the baseline are upgraded one at a time, while their clients work. */
@Tag("slow")
@Timeout(600)
final class RollingUpgradeTest {

  private final Release current = Release.current();

  /** After a failure it keeps the logs of the nodes. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Release old;
  private int oldFormat;
  private MixedCluster cluster;
  private TestCluster brokers;
  private History history;
  private Queues load;
  private DeferredWork deferred;

  @Test
  void nothingIsLostDoubledOrReordered() throws Exception {
    old = Release.baseline(directory.resolve("launcher"));
    try (MixedCluster started = new MixedCluster(directory)) {
      cluster = started;
      brokers = cluster.brokers();
      for (TestBroker node : brokers.nodes()) {
        cluster.start(node, old);
      }
      brokers.awaitActive();
      try (History record = new History(Files.createTempFile(directory, "history", ".txt"));
          Queues clients = new Queues(() -> brokers, record, new SplittableRandom(1));
          DeferredWork work = new DeferredWork(brokers.failoverUrl())) {
        load = clients;
        deferred = work;
        history = record;
        load.start();
        awaitProgress();
        deferred.prepare("throughout");
        upgrade();
        deferred.commit("throughout");
        deferred.assertEachArrivedOnceAndInOrder();
        load.finish();
        assertThat(new Delivery(history).violations()).isEmpty();
        brokers.verify();
      }
    }
  }

  private void upgrade() throws Exception {
    brokers.awaitCaughtUp();
    TestBroker last = brokers.awaitActive();
    oldFormat = formatOf(last);
    TestBroker first = brokers.others(last).get(0);
    TestBroker second = brokers.others(last).get(1);

    first.terminate();
    startFromSnapshot(first, current, last);
    assertOnlyNewNodes(first);
    assertThisBuildAdministers();

    // The successor must confirm the commit.
    assertThat(ReplayedBranch.run(last, false)).isEmpty();
    handOver(first, "old to new");
    assertThat(ReplayedBranch.run(first, true)).containsExactly("prepare");
    cluster.awaitFormat(first, oldFormat);

    // A node that still runs the baseline falls behind the new leader, and later leads.
    second.terminate();
    startFromSnapshot(second, old, first);
    assertThat(old.levee("cluster", "status", "--peers", cluster.peers(), "--timeout", "60"))
        .contains("Healthy");
    assertThat(old.levee("cluster", "verify", "--peers", cluster.peers())).contains("equal");
    handOver(second, "new to old");

    cluster.restart(last, current);
    handOver(last, "old to new again");
    assertOnlyNewNodes(first, last);
    assertThisBuildAdministers();
    cluster.awaitFormat(last, oldFormat);

    cluster.restart(second, current);
    cluster.awaitFormat(last, ReplicationFormat.CURRENT);
    awaitProgress();
  }

  private void awaitProgress() throws InterruptedException {
    Progress.EVENTUALLY.await(
        history,
        load.clients(),
        () -> {
          brokers.checkNotCrashed();
          load.requireNoError();
        });
    assertThat(new Delivery(history).violationsSoFar()).isEmpty();
  }

  /** Keeps a stopped follower down until only a copy of the store can bring it back. */
  private void startFromSnapshot(TestBroker node, Release release, TestBroker leader)
      throws Exception {
    awaitProgress(); // commits whatever the node may have received last
    long missed = cluster.commitIndex();
    deferred.fillLog();
    cluster.awaitPurged(leader, missed);
    cluster.start(node, release);
    brokers.awaitCaughtUp();
    assertThat(brokers.awaitActive()).as("the leader during the copy").isSameAs(leader);
  }

  private void handOver(TestBroker successor, String name) throws Exception {
    deferred.prepare(name);
    deferred.schedule(name);
    load.setPace(Pace.FULL);
    cluster.transferTo(successor);
    awaitProgress();
    load.setPace(Pace.LIGHT);
    deferred.commit(name);
  }

  /** Guards against a class path that runs the wrong release. */
  private void assertOnlyNewNodes(TestBroker... expected) throws IOException {
    for (TestBroker node : brokers.nodes()) {
      boolean isNew = List.of(expected).contains(node);
      assertThat(cluster.codeSource(node).startsWith(Resources.path("jars").toRealPath()))
          .as("whether %s runs recorded jars", node)
          .isEqualTo(!isNew);
      assertThat(formatOf(node))
          .as("the format of %s", node)
          .isEqualTo(isNew ? ReplicationFormat.CURRENT : oldFormat);
    }
  }

  private int formatOf(TestBroker node) {
    return brokers.status().orElseThrow().nodes().stream()
        .filter(each -> each.peer().id().equals(node.id()))
        .map(each -> ReplicationFormat.of(each.status().orElseThrow()))
        .findAny()
        .orElseThrow();
  }

  private void assertThisBuildAdministers() throws IOException {
    assertThat(LeveeCommand.run("cluster", "status", "--peers", cluster.peers(), "--timeout", 60))
        .contains("Healthy");
    assertThat(LeveeCommand.run("cluster", "verify", "--peers", cluster.peers())).contains("equal");
  }

  /**
   * The OpenWire commands of a {@code failover:} client's XA branch, which the client replays if
   * the reply to its commit is lost. One command number is left out, as for an acknowledgement.
   */
  private static final class ReplayedBranch {

    private static final List<String> STEPS =
        List.of("connect", "session", "producer", "begin", "send", "end", "prepare", "commit");

    private ReplayedBranch() {}

    /** Runs the branch up to its commit, and returns the steps that the broker refused. */
    static List<String> run(TestBroker broker, boolean replay) throws Exception {
      Iterator<Command> commands = ScriptedXaClient.commands("replayed", replay, true).iterator();

      IntSequenceGenerator numbers = new IntSequenceGenerator();
      Transport transport =
          new ResponseCorrelator(
              TransportFactory.compositeConnect(URI.create(broker.url())), numbers);
      transport.setTransportListener(new DefaultTransportListener());
      transport.start();
      try {
        List<String> refused = new ArrayList<>();
        for (String step : STEPS) {
          if (step.equals("end")) {
            numbers.getNextSequenceId();
          }
          if (transport.request(commands.next(), (int) TestCluster.TIMEOUT.toMillis())
              instanceof ExceptionResponse) {
            refused.add(step);
          }
        }
        return refused;
      } finally {
        transport.stop();
      }
    }
  }
}
