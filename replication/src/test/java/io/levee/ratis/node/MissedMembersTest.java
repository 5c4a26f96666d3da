package io.levee.ratis.node;

import static io.levee.ratis.Queues.bodies;
import static io.levee.ratis.Queues.send;
import static io.levee.ratis.TestReplicas.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.ratis.TestReplicas;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.ClusterAdmin;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class MissedMembersTest {
  @Test
  void anotherMemberListIsAcceptedOnlyFromAnOlderRelease(@TempDir Path root) throws IOException {
    Peer self = Peer.parse("a=localhost:1");
    EntryId applied = new EntryId(3, 90);
    try (ReplicaDirectory directory = ReplicaDirectory.lock(root)) {
      RaftFiles files = directory.raftFiles(UUID.randomUUID());
      Identity identity = Identity.fresh(self);
      files.format(Vote.of(3, ""), NodeState.of(identity, members(10, "a", "b", "c"), applied));

      files.writeMembers(members(50, "a", "b", "c"));
      new StartCheck(identity, files).requireComplete(applied, applied);

      files.writeMembers(members(50, "a", "b", "c", "d", "e"));
      assertThatThrownBy(() -> new StartCheck(identity, files).requireComplete(applied, applied))
          .hasMessageContaining("lists other members");

      writeVoteAsFormat1(new NodeFiles(root));
      StartCheck afterRollback = new StartCheck(identity, files);
      afterRollback.requireComplete(applied, applied);
      assertThat(afterRollback.peers()).extracting(Peer::id).contains("d", "e");
    }
  }

  private static void writeVoteAsFormat1(NodeFiles files) throws IOException {
    Path vote = files.file("raft-meta");
    Files.writeString(vote, Files.readString(vote).replaceFirst("checksum=.*\n", ""));
  }

  private static MemberList members(long index, String... ids) {
    RaftConfigurationProto.Builder list = RaftConfigurationProto.newBuilder();
    for (String id : ids) {
      list.addPeers(
          RaftPeer.newBuilder().setId(id).setAddress("localhost:1").build().getRaftPeerProto());
    }
    return MemberList.of(1, index, list.build());
  }

  @Test
  @Tag("slow")
  void aNodeVotesForAMemberThatWasAddedWhileItWasDown(@TempDir Path root) {
    try (TestReplicas cluster = new TestReplicas(root, "a", "b", "c").startAll()) {
      ClusterOptions oldPeerList = cluster.options();
      cluster.transferTo("b");
      cluster.awaitCaughtUp();
      cluster.stop("c");
      Peer added = cluster.addPeer("d");
      cluster.start("d");
      try (ClusterAdmin admin = cluster.admin()) {
        admin.add(added, LIMIT);
        admin.remove("a", LIMIT);
      }
      cluster.stop("a");
      send(cluster.awaitLeader().store(), "orders", "confirmed by b and d");
      cluster.awaitCaughtUp();
      cluster.stop("b");
      cluster.restart("d");

      cluster.start("c", oldPeerList);

      assertThat(bodies(cluster.awaitLeader().store(), "orders"))
          .containsExactly("confirmed by b and d");
      cluster.awaitCaughtUp();
      assertThat(cluster.node("c").status().members())
          .extracting(Peer::id)
          .containsExactly("b", "c", "d");
    }
  }
}
