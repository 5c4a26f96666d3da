package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.StoreOptions;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Until the log has a member list, Ratis uses the one that the node gives it at each start. */
final class FallbackMembersTest {

  private final RaftGroupId group = RaftGroupId.randomId();
  private final List<Peer> peers = Stream.of("a", "b", "c").map(TestReplicas::freePeer).toList();

  @TempDir private Path root;

  @Test
  void theListOfAnEarlierStartDoesNotCount() throws IOException {
    assertStartsWith(peers);
    assertStartsWith(List.of());
    assertStartsWith(peers.subList(0, 2));
  }

  @Test
  void damageToRatisCopyOfTheListDoesNotStopTheStart() throws IOException {
    assertStartsWith(peers);
    Files.writeString(new NodeFiles(root).file("raft-meta.bootstrap"), "damaged");

    assertStartsWith(peers);
  }

  private void assertStartsWith(List<Peer> members) throws IOException {
    ReplicaOptions options =
        ReplicaOptions.of("a", ClusterOptions.of(peers)).withElectionTimeout(Duration.ofMinutes(1));
    try (ReplicaDirectory directory = ReplicaDirectory.lock(root)) {
      directory.raftFiles(group.getUuid()).writeMembers(MemberList.NONE);
      NodeContext node =
          new NodeContext(
              directory, options, StoreOptions.DEFAULT, TransportSecurity.forNode(options));
      RaftGroup fallback = RaftGroup.valueOf(group, RaftServers.toRatis(members));
      try (RaftServer server =
          RaftServers.start(node, null, fallback, new BaseStateMachine(), true)) {
        assertThat(server.getDivision(group).getRaftConf().getCurrentPeers())
            .map(RaftServers::fromRatis)
            .containsExactlyInAnyOrderElementsOf(members);
      }
    }
  }
}
