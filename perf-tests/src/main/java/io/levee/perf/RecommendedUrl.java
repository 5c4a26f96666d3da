package io.levee.perf;

import io.levee.system.TestCluster;
import java.util.List;
import java.util.stream.Collectors;

/** The client URLs of replication.md. A test compares them with that page. */
final class RecommendedUrl {

  /** Two timeouts must outlast an outage of 4 s with TCP's backoff, and three fit into 15 s. */
  static final long TIMEOUT_MILLIS = 4_000;

  private static final String OPTIONS =
      "?connectionTimeout=1000&wireFormat.maxInactivityDuration=" + TIMEOUT_MILLIS;
  private static final String TLS_OPTIONS = OPTIONS + "&soLinger=0&soTimeout=13000";

  private RecommendedUrl() {}

  static String of(TestCluster cluster, String scheme) {
    return of(cluster.nodes().stream().map(node -> node.url(scheme)).toList());
  }

  static String of(List<String> addresses) {
    return addresses.stream()
        .map(address -> address + (address.startsWith("ssl:") ? TLS_OPTIONS : OPTIONS))
        .collect(
            Collectors.joining(
                ",", "failover:(", ")?maxReconnectDelay=100&jms.sendTimeout=120000"));
  }
}
