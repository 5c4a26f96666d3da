package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoteGuardTest {
  @Test
  void onlyAHolderGetsTheVoteUntilTheBoundIsLifted(@TempDir Path root) throws IOException {
    try (ReplicaDirectory directory = ReplicaDirectory.lock(root)) {
      RaftFiles files = directory.raftFiles(UUID.randomUUID());
      files.format(
          Vote.of(1, ""),
          NodeState.of(Identity.fresh(Peer.parse("b=localhost:1")), MemberList.NONE, EntryId.NONE));
      List<String> failures = new ArrayList<>();
      VoteGuard guard =
          new VoteGuard(
              files,
              Optional.of(new VoteGuard.Bound(new EntryId(1, 9), Set.of("a"))),
              (what, cause) -> failures.add(what));

      guard.write(2, "");
      assertThatIOException()
          .isThrownBy(() -> guard.write(3, "c"))
          .withMessageContaining("entry 9");
      assertThatIOException().isThrownBy(() -> guard.write(4, "b"));
      assertThat(files.readVote()).contains(Vote.of(4, ""));
      guard.write(5, "a");
      guard.lift();
      guard.write(6, "c");

      assertThat(files.readVote()).contains(Vote.of(6, "c"));
      assertThat(failures).isEmpty();
    }
  }
}
