package io.levee.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.levee.leveldb.StoreOptions;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.log.ReplicationFormat;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FollowerSpaceTest {

  @Test
  void onlyTheFollowersThatAMajorityNeedsCount() {
    assertThat(FollowerSpace.ofMajority(1, List.of())).isEqualTo(Long.MAX_VALUE);
    assertThat(FollowerSpace.ofMajority(3, List.of(5L, 900L))).isEqualTo(900);
    assertThat(FollowerSpace.ofMajority(3, List.of(5L))).isEqualTo(5);
    assertThat(FollowerSpace.ofMajority(5, List.of(5L, 900L, 70L, 800L))).isEqualTo(800);
  }

  @Test
  void aNewLeaderAsksOnlyUnknownMembersAndDoesNotWaitForASilentOne() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket known = new ServerSocket(0, 9, loopback);
        ServerSocket unknown = new ServerSocket(0, 9, loopback)) {
      Peer b = new Peer("b", "127.0.0.1", known.getLocalPort());
      Peer c = new Peer("c", "127.0.0.1", unknown.getLocalPort());
      List<Peer> members = List.of(TestReplicas.freePeer("asking"), b, c);
      ReplicaOptions options =
          ReplicaOptions.of("asking", ClusterOptions.of(members))
              .withElectionTimeout(Duration.ofMinutes(1));
      MemberFormats formats = new MemberFormats(options.self());
      formats.update(members, Map.of(b, ReplicationFormat.CURRENT));
      NodeContext node =
          new NodeContext(null, options, StoreOptions.DEFAULT, TransportSecurity.forNode(options));

      // The call to a silent member ends only after more than an election timeout.
      assertTimeoutPreemptively(
          options.electionTimeout(), () -> new FollowerSpace(node, formats).learnFormats(members));

      unknown.setSoTimeout((int) TestReplicas.LIMIT.toMillis());
      try (unknown) {
        unknown.accept().close();
      }
      await().atMost(TestReplicas.LIMIT).until(FollowerSpaceTest::surveyHasEnded);
      known.setSoTimeout(1);
      assertThatThrownBy(known::accept).isInstanceOf(SocketTimeoutException.class);
    }
  }

  private static boolean surveyHasEnded() {
    return Thread.getAllStackTraces().keySet().stream()
        .noneMatch(thread -> thread.getName().equals("levee-follower-space asking"));
  }
}
