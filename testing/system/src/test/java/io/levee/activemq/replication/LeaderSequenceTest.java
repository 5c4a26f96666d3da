package io.levee.activemq.replication;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The broker's sequence numbers rise across a change of leader. */
@Timeout(300)
@Tag("slow")
final class LeaderSequenceTest {

  @TempDir private Path root;

  private static TestNode awaitLeader(List<TestNode> nodes) {
    return await()
        .atMost(TestNode.PATIENCE)
        .until(() -> nodes.stream().filter(TestNode::isActive).findAny(), Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void aLeaderWhoseClockIsBehindContinuesAboveTheStoredNumbers() throws Exception {
    try (TestNode a = new TestNode(root, "a");
        TestNode b = new TestNode(root, "b");
        TestNode c = new TestNode(root, "c")) {
      List<TestNode> nodes = List.of(a, b, c);
      for (TestNode node : nodes) {
        node.setPeers(String.join(",", a.peer(), b.peer(), c.peer()));
        node.start();
      }
      TestNode first = awaitLeader(nodes);
      long ahead =
          first.awaitBroker().getBroker().getBrokerSequenceId() + TimeUnit.DAYS.toMicros(1);
      MessageId stored = new MessageId("ID:sender-1:1:1:1");
      stored.setBrokerSequenceId(ahead);
      handle(first.adapter()).opened().sequence().cover(stored);
      first.close();

      TestNode next = awaitLeader(nodes.stream().filter(node -> !node.equals(first)).toList());

      assertThat(next.awaitBroker().getBroker().getBrokerSequenceId()).isGreaterThan(ahead);
    }
  }
}
