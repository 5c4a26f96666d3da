package io.levee.activemq.lifecycle;

import static io.levee.system.TestBroker.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.lifecycle.LaunchedNode.Point;
import io.levee.store.cluster.ReplicaRole;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node under the start command of {@code bin/activemq}, in a cluster of two. */
@Timeout(300)
@Tag("slow")
final class StartCommandTest {

  private TestBroker node;
  private TestBroker peer;
  private LaunchedNode launched;
  private TestCluster cluster;

  @BeforeEach
  void startCluster(@TempDir Path root) throws Exception {
    cluster = BrokerSetups.cluster(root, "launched", "peer");
    node = cluster.node("launched");
    peer = cluster.node("peer").start();
    launched = new LaunchedNode(node, root);
    launched.pauseAt(Point.ADAPTER_START);
    launched.start();
    waitUntil(() -> peer.isActive() || launched.isPaused());
  }

  @AfterEach
  void stopCluster() throws Exception {
    try {
      launched.stop();
    } finally {
      cluster.close();
    }
  }

  @Test
  void itBecomesAStandbyAtEveryPointOfTheStartButEndsIfItsPortIsInUse() throws Exception {
    List<String> sent = new ArrayList<>();
    for (Point point : Point.values()) {
      leadUntil(point);
      LeveePersistenceAdapter deposed = launched.adapter();
      BrokerService broker = deposed.getBrokerService();
      cluster.admin().transfer(peer.id(), LIMIT);
      peer.service();
      if (point == Point.STARTED) {
        waitUntil(broker::isStopped); // before the start command has added its shutdown hook
      }
      launched.resume();

      waitUntil(() -> !launched.adapter().equals(deposed));
      waitUntil(() -> launched.adapter().replicaStatus().isPresent());
      assertThat(deposed.replicaStatus().orElseThrow().role())
          .as("the node, which keeps running, after %s", point)
          .isEqualTo(ReplicaRole.FOLLOWER);
      Clients.send(peer.url(), LaunchedNode.QUEUE, point.name());
      sent.add(point.name());
    }

    leadUntil(Point.STARTED);
    launched.resume();
    assertThat(Clients.drain(node.url(), LaunchedNode.QUEUE)).isEqualTo(sent);

    launched.pauseAt(Point.CONNECTORS);
    launched.adapter().getBrokerService().getAdminView().restart();
    waitUntil(() -> launched.isPaused() || peer.isActive()); // a slow restart hands over
    leadUntil(Point.CONNECTORS);
    // A leader binds its port at once, so it can only be taken from a standby.
    LeveePersistenceAdapter restarted = launched.adapter();
    cluster.admin().transfer(peer.id(), LIMIT);
    peer.service();
    launched.resume();
    waitUntil(() -> !launched.adapter().equals(restarted));
    waitUntil(() -> launched.adapter().replicaStatus().isPresent());
    int port = URI.create(node.url()).getPort();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      leadUntil(Point.CONNECTORS);
      launched.resume();
      assertThatThrownBy(launched::awaitExit)
          .hasRootCauseInstanceOf(BindException.class)
          .hasMessageContaining(":" + taken.getLocalPort());
    }
  }

  private void leadUntil(Point point) throws Exception {
    if (!launched.isPaused()) {
      launched.pauseAt(point);
      cluster.admin().transfer(node.id(), LIMIT);
    }
    waitUntil(() -> launched.isPaused() && peer.supervisor().activeBroker().isEmpty());
  }

  private void waitUntil(Callable<Boolean> condition) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(10))
        .dontCatchUncaughtExceptions()
        .failFast(launched::assertRunning)
        .until(condition);
  }
}
