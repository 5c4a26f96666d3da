package io.levee.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.admin.MonitoredBroker.Phase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MetricsPageTest {

  @Test
  void aPageCountsThePausedDestinationsThatItLists() throws IOException {
    AtomicInteger reads = new AtomicInteger();
    StubBroker pausingMore =
        new StubBroker(Phase.ACTIVE, Optional.empty()) {
          @Override
          public Optional<Set<String>> pausedDestinations() {
            return Optional.of(
                IntStream.range(0, reads.incrementAndGet())
                    .mapToObj(i -> "queue://q" + i)
                    .collect(Collectors.toSet()));
          }
        };
    Http http = Http.onFreePort();
    try (Endpoint endpoint =
        new Endpoint(new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()))) {
      endpoint.watch(pausingMore);

      List<String> page = await().until(http::metrics, lines -> listed(lines) > 0);

      assertThat(page).contains("levee_paused_destinations " + listed(page) + ".0");
    }
  }

  @Test
  void aPageCountsWhatEachQuotaHasDropped() throws IOException {
    StubBroker dropping =
        new StubBroker(Phase.ACTIVE, Optional.empty()) {
          @Override
          public Map<String, Long> quotaDrops() {
            return Map.of("queue://ticks", 7L);
          }
        };
    Http http = Http.onFreePort();
    try (Endpoint endpoint =
        new Endpoint(new InetSocketAddress(InetAddress.getLoopbackAddress(), http.port()))) {
      endpoint.watch(dropping);

      await()
          .untilAsserted(() ->
              assertThat(http.metrics())
                  .contains("levee_quota_dropped_total{quota=\"queue://ticks\"} 7.0"));
    }
  }

  private static long listed(List<String> page) {
    return page.stream().filter(line -> line.startsWith("levee_paused{")).count();
  }
}
