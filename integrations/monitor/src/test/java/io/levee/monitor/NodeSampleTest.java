package io.levee.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class NodeSampleTest {

  private NodeSample sample = NodeSample.NONE;

  private boolean caughtUpAt(int second, ReplicaRole role, long applied, long leaderCommit) {
    ReplicaStatus status =
        new ReplicaStatus(
            "a",
            Optional.empty(),
            role,
            1,
            Optional.of("b"),
            applied,
            applied,
            List.of(),
            Map.of(),
            0,
            "",
            Optional.empty(),
            Optional.empty());
    sample =
        sample.next(
            Optional.of(status), OptionalLong.of(leaderCommit), TimeUnit.SECONDS.toNanos(second));
    return sample.caughtUp();
  }

  @Test
  void followerThatTrailsABusyLeaderIsCaughtUp() {
    assertThat(caughtUpAt(0, ReplicaRole.FOLLOWER, 90, 100)).isFalse();
    for (int second = 1; second < 10; second++) {
      assertThat(
              caughtUpAt(second, ReplicaRole.FOLLOWER, 90 + 5000L * second, 100 + 5000L * second))
          .isTrue();
    }
  }

  @Test
  void followerThatHasAppliedAllItHasReceivedMayBeFarBehind() {
    assertThat(caughtUpAt(0, ReplicaRole.FOLLOWER, 10, 1000)).isFalse();
    assertThat(caughtUpAt(60, ReplicaRole.FOLLOWER, 1000, 1900)).isFalse();
    assertThat(caughtUpAt(70, ReplicaRole.FOLLOWER, 2000, 2000)).isTrue();
  }

  @Test
  void followerThatStopsApplyingFallsBehind() {
    assertThat(caughtUpAt(0, ReplicaRole.FOLLOWER, 10, 10)).isTrue();
    assertThat(caughtUpAt(1, ReplicaRole.FOLLOWER, 10, 11)).isTrue();
    assertThat(caughtUpAt(4, ReplicaRole.FOLLOWER, 10, 11)).isTrue();
    assertThat(caughtUpAt(5, ReplicaRole.FOLLOWER, 10, 11)).isFalse();
  }

  @Test
  void onlyLeadersAndFollowersAreCaughtUp() {
    assertThat(List.of(ReplicaRole.values()))
        .filteredOn(role -> caughtUpAt(0, role, 10, 10))
        .containsExactly(ReplicaRole.FOLLOWER, ReplicaRole.LEADER);
  }
}
