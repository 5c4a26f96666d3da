package io.levee.cli.cluster;

import static io.levee.store.cluster.ReplicaRole.CANDIDATE;
import static io.levee.store.cluster.ReplicaRole.FAILED;
import static io.levee.store.cluster.ReplicaRole.FOLLOWER;
import static io.levee.store.cluster.ReplicaRole.INSTALLING;
import static io.levee.store.cluster.ReplicaRole.JOINING;
import static io.levee.store.cluster.ReplicaRole.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.cluster.ClusterStatus;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaHealth;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.cluster.StopCheck;
import io.levee.store.cluster.Verification;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The verdicts of {@code status} and {@code verify}, for states that are hard to hold still. */
final class ReportsTest {

  private static final String HOSTILE = "x\n\u001b[2Jy";
  private static final String ESCAPED = "x\\u000a\\u001b[2Jy";

  @Test
  void aClusterIsHealthyOnlyIfEveryMemberFollowsClosely() {
    ClusterStatus.Node leader =
        node("a", LEADER, 7, true, Map.of("b", 1000L, "c", 1001L), Optional.empty());

    assertThat(problems(leader, member("b", FOLLOWER, 7))).isEmpty();
    assertThat(problems(leader, node("d", JOINING, 0, false, Map.of(), Optional.empty())))
        .isEmpty();
    assertThat(problems(leader, member("c", FOLLOWER, 7)))
        .containsExactly("node c is 1,001 entries behind");
    assertThat(problems(leader, member("b", FOLLOWER, 6), member("c", LEADER, 6)))
        .containsExactly("node b does not follow the leader", "node c does not follow the leader");
    assertThat(problems(leader, member("b", INSTALLING, 7), member("c", FAILED, 7)))
        .containsExactly("node b is installing a snapshot", "node c has failed");
    assertThat(problems(member("a", CANDIDATE, 7), down("b")))
        .containsExactly("there is no leader", "node b is down");
  }

  @Test
  void aPreparedStopNamesTheNewLeaderAndWhatRemains() {
    StopCheck check =
        new StopCheck("a", 3, List.of("b", "c", "d"), List.of(HOSTILE), Optional.of("b"), true);

    assertThat(text(StopReport.of(check)::print).lines())
        .containsExactly(
            ESCAPED,
            "Node a has handed the leadership to b.",
            "Safe to stop node a: that leaves 3 healthy members (b, c, d), and the majority is 3.");
  }

  @Test
  void aMemberThatIsDamagedOrStalledOrDoesNotApplyIsAProblem() {
    ClusterStatus.Node leader = member("a", LEADER, 7);
    Duration brief = Duration.ofMillis(2999);
    Duration minute = Duration.ofMinutes(1);

    assertThat(problems(withHealth("a", LEADER, brief, brief, null))).isEmpty();
    assertThat(problems(withHealth("a", LEADER, minute, Duration.ZERO, null)))
        .containsExactly("node a has waited 60 s for a commit");
    assertThat(problems(leader, withHealth("b", FOLLOWER, Duration.ZERO, minute, null)))
        .containsExactly("node b has waited 60 s for its disk");
    assertThat(problems(leader, withHealth("b", FOLLOWER, brief, brief, "a bad block")))
        .containsExactly("node b is recovering from damage");
    assertThat(StatusReport.of(new ClusterStatus(List.of(leader)), 9).healthy()).isTrue();
    assertThat(StatusReport.of(new ClusterStatus(List.of(leader)), 10).problems())
        .containsExactly("node a has not applied entry 10");
  }

  @Test
  void mixedReleasesAreShownButHealthy() {
    StatusReport report =
        StatusReport.of(
            new ClusterStatus(
                List.of(
                    member("a", LEADER, 7),
                    withHealth("b", FOLLOWER, Duration.ZERO, Duration.ZERO, null))));

    assertThat(text(report::print))
        .contains("unknown (format 1)", ESCAPED + " (format 2)", "different releases", "Healthy.")
        .doesNotContain("\u001b");
  }

  private static ClusterStatus.Node withHealth(
      String id, ReplicaRole role, Duration commit, Duration disk, String damage) {
    ReplicaHealth health =
        new ReplicaHealth(
            HOSTILE,
            2,
            commit,
            disk,
            Optional.ofNullable(damage),
            Optional.empty(),
            Optional.empty());
    return node(id, role, 7, true, Map.of(), Optional.of(health));
  }

  @Test
  void textFromTheNetworkIsEscaped() {
    StatusReport status =
        StatusReport.of(new ClusterStatus(List.of(member("a", FAILED, 1), down("b"))));

    assertThat(text(status::print))
        .contains("Cluster " + ESCAPED, "a: " + ESCAPED, "b: " + ESCAPED)
        .doesNotContain("\u001b");
    assertThat(text(verified(HOSTILE, null)::print))
        .contains("  " + ESCAPED, "no hash: " + ESCAPED)
        .doesNotContain("\u001b");
  }

  @Test
  void verifyBlamesANodeOnlyIfAMajorityAgrees() {
    assertThat(verified("1", "2", "1").differing()).containsExactly("b");
    assertThat(text(verified("1", "2", "1")::print)).contains("Different from the majority: b.");
    assertThat(verified("1", "2", null).differing()).containsExactly("a", "b");
    assertThat(text(verified("1", "1", "2", "2")::print)).contains("no majority agrees");
  }

  @Test
  void aMissingHashIsNeitherEqualNorDifferent() {
    VerifyReport report = verified("1", null, "1");

    assertThat(report.equal()).isFalse();
    assertThat(report.differing()).isEmpty();
    assertThat(text(report::print)).contains("2 of 3 members delivered a hash");
  }

  private static List<String> problems(ClusterStatus.Node... nodes) {
    StatusReport report = StatusReport.of(new ClusterStatus(List.of(nodes)));
    assertThat(report.healthy()).isEqualTo(report.problems().isEmpty());
    return report.problems();
  }

  private static ClusterStatus.Node member(String id, ReplicaRole role, long term) {
    return node(id, role, term, true, Map.of(), Optional.empty());
  }

  private static ClusterStatus.Node node(
      String id,
      ReplicaRole role,
      long term,
      boolean member,
      Map<String, Long> lag,
      Optional<ReplicaHealth> health) {
    ReplicaStatus status =
        new ReplicaStatus(
            id,
            Optional.of(HOSTILE),
            role,
            term,
            Optional.empty(),
            9,
            9,
            List.of(),
            lag,
            0,
            HOSTILE,
            Optional.empty(),
            health);
    return new ClusterStatus.Node(peer(id), member, Optional.of(status), "");
  }

  private static ClusterStatus.Node down(String id) {
    return new ClusterStatus.Node(peer(id), true, Optional.empty(), HOSTILE);
  }

  /** The nodes a, b, c and so on with these hashes; null for none. */
  private static VerifyReport verified(String... hashes) {
    List<Verification.Node> nodes = new ArrayList<>();
    for (String hash : hashes) {
      nodes.add(
          new Verification.Node(
              peer(Character.toString('a' + nodes.size())),
              Optional.ofNullable(hash).map(it -> new Verification.Digest(it, 1, 1)),
              hash == null ? HOSTILE : ""));
    }
    return VerifyReport.of(new Verification(5, nodes));
  }

  private static Peer peer(String id) {
    return new Peer(id, "mq-" + id, 61700);
  }

  private static String text(Consumer<PrintWriter> printer) {
    StringWriter text = new StringWriter();
    printer.accept(new PrintWriter(text, true));
    return text.toString();
  }
}
