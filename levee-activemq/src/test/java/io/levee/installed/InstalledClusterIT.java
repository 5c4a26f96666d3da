package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three installations from the replication zip. Run by {@code scripts/installed-cluster}. */
final class InstalledClusterIT {

  private static final List<String> IDS = List.of("a", "b", "c");

  @Test
  void aClientKeepsItsMessagesThroughATransferAndAKill(@TempDir Path directory) throws Exception {
    try (InstalledCluster cluster = new InstalledCluster(directory, IDS)) {
      cluster.start();
      String first = cluster.awaitActive();
      JmsClient client = cluster.connect();
      cluster.send(client);

      String second = IDS.get((IDS.indexOf(first) + 1) % IDS.size());
      cluster.transfer(second);
      assertThat(cluster.broker(first).console()).contains("Restarting broker");
      cluster.send(client);

      // The two that are left are a majority only if the deposed node is a standby again.
      cluster.broker(second).kill();
      String third = cluster.awaitActive();
      cluster.send(client);
      if (!third.equals(first)) {
        cluster.transfer(first);
      }

      assertThat(cluster.prepareStop(first).out()).contains("Not safe", second + " is down");

      cluster.assertReceivesAll(client);
      client.close();
      cluster.assertQuietLogs();
    }
  }
}
