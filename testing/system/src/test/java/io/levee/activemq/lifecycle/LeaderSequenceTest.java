package io.levee.activemq.lifecycle;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import java.nio.file.Path;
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

  @Test
  void aLeaderWhoseClockIsBehindContinuesAboveTheStoredNumbers() throws Exception {
    try (TestCluster cluster = BrokerSetups.cluster(root, "a", "b", "c")) {
      TestBroker first = cluster.start().awaitLeader();
      long ahead = first.service().getBroker().getBrokerSequenceId() + TimeUnit.DAYS.toMicros(1);
      MessageId stored = new MessageId("ID:sender-1:1:1:1");
      stored.setBrokerSequenceId(ahead);
      handle(first.adapter()).opened().sequence().cover(stored);
      first.close();

      TestBroker next = cluster.awaitLeader();

      assertThat(next.service().getBroker().getBrokerSequenceId()).isGreaterThan(ahead);
    }
  }
}
