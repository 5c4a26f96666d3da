package io.levee.ratis.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReports;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.StoreException;
import io.levee.store.cluster.Peer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AddOldNodeTest {

  @TempDir Path root;

  @Test
  void aNodeOfAnOlderFormatCannotBeAdded() {
    try (TestReplicas cluster = new TestReplicas(root, "a").startAll()) {
      cluster.awaitLeader();
      List<Peer> members = List.copyOf(cluster.peers());
      Peer added = cluster.addPeer("b");
      cluster.start("b");
      TransportSecurity security = TransportSecurity.forAdmin(cluster.options());
      NodeReport report =
          await()
              .atMost(TestReplicas.LIMIT)
              .until(
                  () -> Survey.of(List.of(added), security, ClusterView.ANSWER_TIME).reports(),
                  reports -> reports.containsKey(added))
              .get(added);
      assertThat(ReplicationFormat.of(report.status())).isEqualTo(ReplicationFormat.CURRENT);
      Preconditions checks = new Preconditions(ClusterView.ask(members, security));
      Survey answer = new Survey(Map.of(added, TestReports.inFormat(3, report)), Map.of());

      assertThatThrownBy(() -> checks.requireReadyToJoin(added, answer))
          .isInstanceOf(StoreException.class)
          .hasMessageContainingAll("understands replication format 3", "Upgrade it");
    }
  }
}
