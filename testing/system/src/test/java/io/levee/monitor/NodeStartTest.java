package io.levee.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class NodeStartTest {

  @Test
  void nodeThatWaitsForItsPeersIsLiveAndNeverReady(@TempDir Path directory) throws Exception {
    Http http = Http.onFreePort();
    LeveePersistenceAdapter adapter = Monitored.adapter(directory, http);
    adapter.setNodeId("a");
    adapter.setPeers(
        Stream.of("a", "b", "c")
            .map(id -> id + "=" + Http.onFreePort().address())
            .collect(Collectors.joining(",")));

    try (BrokerSupervisor node =
        BrokerSupervisor.start(() -> Monitored.broker("waiting", adapter))) {
      long end = System.nanoTime() + Duration.ofSeconds(1).toNanos();
      while (System.nanoTime() - end < 0) {
        assertThat(http.probes()).containsExactly(200, 503, 503);
        Thread.sleep(2);
      }
      Http.await().until(() -> http.get("/ready").body().startsWith("The node is joining."));
      assertThat(node.activeBroker()).isEmpty();
    }
    assertThat(Http.isFree(http.port())).isTrue();
  }
}
