package io.levee.ratis.node;

import static io.levee.ratis.log.ReplicationFormat.CURRENT;
import static io.levee.ratis.log.ReplicationFormat.OLDEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.TestReports;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.node.FollowerSpace.MemberFormats;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.StoreException;
import io.levee.store.cluster.Peer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFormatsTest {

  private static final Peer A = new Peer("a", "localhost", 1);
  private static final Peer B = new Peer("b", "localhost", 2);
  private static final Peer C = new Peer("c", "localhost", 3);
  private static final List<Peer> ALL = List.of(A, B, C);

  private final MemberFormats formats = new MemberFormats(A);

  @Test
  void aMemberThatHasNeverAnsweredCountsAsTheOldest() {
    formats.update(ALL, Map.of(B, CURRENT));
    assertThat(formats.common(ALL)).isEqualTo(OLDEST);
  }

  @Test
  void aSilentMemberKeepsItsLastFormat() {
    formats.update(ALL, Map.of(B, CURRENT, C, CURRENT));
    formats.update(ALL, Map.of());
    assertThat(formats.common(ALL)).isEqualTo(CURRENT);
  }

  @Test
  void theLatestReportOfAMemberCounts() {
    formats.update(ALL, Map.of(B, CURRENT, C, CURRENT));
    formats.update(ALL, Map.of(C, OLDEST));
    assertThat(formats.common(ALL)).isEqualTo(OLDEST);
  }

  @Test
  void aMemberThatIsAddedAgainIsUnknown() {
    formats.update(ALL, Map.of(B, CURRENT, C, CURRENT));
    formats.update(List.of(A, B), Map.of());
    assertThat(formats.common(List.of(A, B))).isEqualTo(CURRENT);
    assertThat(formats.common(ALL)).isEqualTo(OLDEST);
  }

  @Test
  @Tag("slow")
  void aNewLeaderKnowsTheFormatOfItsFailedPredecessor(@TempDir Path root) {
    try (TestReplicas cluster = new TestReplicas(root, "a", "b", "c").startAll()) {
      String leader = cluster.awaitLeader().id();
      cluster.awaitCaughtUp();
      for (String id : cluster.others(leader)) {
        new NodeInternals(cluster.node(id)).awaitCurrentFormat();
      }

      cluster.stop(leader);

      assertThat(new NodeInternals(cluster.node(cluster.awaitLeader().id())).format())
          .isEqualTo(CURRENT);
    }
  }

  @Test
  @Tag("slow")
  void aNodeDoesNotStartBesideOneBelowTheOldestFormat(@TempDir Path root) {
    try (TestReplicas cluster = new TestReplicas(root, "b").startAll()) {
      cluster.awaitLeader();
      Peer peer = cluster.peer("b");
      NodeReport report =
          Survey.of(
                  List.of(peer), TransportSecurity.forAdmin(cluster.options()), TestReplicas.LIMIT)
              .reports()
              .get(peer);

      startBeside(peer, TestReports.inFormat(OLDEST, report));
      for (int format : List.of(1, 2)) {
        assertThatThrownBy(() -> startBeside(peer, TestReports.inFormat(format, report)))
            .isInstanceOf(StoreException.class)
            .hasMessageContainingAll("node b", "format " + format, "upgrade them together");
      }
    }
  }

  private static void startBeside(Peer peer, NodeReport report) {
    new Admission(Identity.fresh(A), List.of(A, peer), new Survey(Map.of(peer, report), Map.of()))
        .requireSupportedFormats();
  }

  @Test
  void theFormatIsNeverAboveThatOfThisNode() {
    formats.update(ALL, Map.of(B, CURRENT + 1, C, CURRENT + 1));
    assertThat(formats.common(ALL)).isEqualTo(CURRENT);
  }
}
