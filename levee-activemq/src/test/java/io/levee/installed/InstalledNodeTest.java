package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replication zip's jars, configuration and certificate commands, in a cluster of one node. */
@Tag("slow")
final class InstalledNodeTest {

  @Test
  void aNodeServesClientsAndTheClusterCommand(@TempDir Path directory) throws Exception {
    try (InstalledCluster cluster = new InstalledCluster(directory, List.of("a"))) {
      cluster.start();
      cluster.awaitActive();
      JmsClient client = cluster.connect();
      cluster.send(client);
      cluster.assertReceivesAll(client);
      client.close();

      assertThat(cluster.levee("status --json")).contains("\"leader\" : \"a\"");
      Terminal.Result stop = cluster.prepareStop("a");
      assertThat(stop.out()).as("%s", stop).contains("Not safe to stop node a", "fewer than three");
      assertThat(stop.status()).isOne();
      cluster.assertQuietLogs();
      assertThat(cluster.killAndDetach("a")).contains("is now the directory of a single store");
    }
  }
}
