package io.levee.activemq.replication;

import io.levee.activemq.config.ByteSize;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.ReplicaOptions;
import io.levee.store.cluster.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/** The adapter's replication properties. They depend on each other, so are checked at the start. */
public final class ReplicationProperties {

  private static final List<String> REQUIRED = List.of("nodeId", "peers");
  private static final List<String> TLS =
      List.of("keyStore", "keyStorePassword", "trustStore", "trustStorePassword");

  private final Map<String, String> values = new LinkedHashMap<>();

  /** Null and the empty string, which a placeholder's default gives, unset the property. */
  public void set(String property, String value) {
    if (value == null || value.isEmpty()) {
      values.remove(property);
    } else {
      values.put(property, value);
    }
  }

  /** Whether any of the properties is set. */
  public boolean isSet() {
    return !values.isEmpty();
  }

  /**
   * The node's options.
   *
   * @throws IllegalArgumentException if a property is missing or invalid
   */
  public ReplicaOptions options() {
    requireAll(REQUIRED, "Replication", List.copyOf(values.keySet()));
    ClusterOptions cluster =
        parse("peers", ClusterOptions::of)
            .orElseThrow()
            .withPlaintextAllowed(values.containsKey("allowPlaintext"));
    cluster = tls().map(cluster::withTls).orElse(cluster);
    ReplicaOptions node = ReplicaOptions.of(values.get("nodeId").strip(), cluster);
    node = parse("replicationBindAddress", node::withBindAddress).orElse(node);
    node = millis("electionTimeoutMillis", node::withElectionTimeout).orElse(node);
    node = millis("stallTimeoutMillis", node::withStallTimeout).orElse(node);
    node = size("raftLogRetention", node::withLogRetentionBytes).orElse(node);
    node = size("storeCopyRate", node::withCopyBytesPerSecond).orElse(node);
    return node.withRejoinEmpty(values.containsKey("rejoinEmpty"));
  }

  private Optional<ReplicaOptions> millis(
      String property, Function<Duration, ReplicaOptions> setter) {
    return parse(property, text -> setter.apply(Duration.ofMillis(Long.parseLong(text))));
  }

  private Optional<ReplicaOptions> size(String property, LongFunction<ReplicaOptions> setter) {
    return Optional.ofNullable(values.get(property))
        .map(text -> ByteSize.parse(property, text))
        .flatMap(bytes -> parse(property, text -> setter.apply(bytes)));
  }

  private Optional<TlsOptions> tls() {
    List<String> given = TLS.stream().filter(values::containsKey).toList();
    if (given.isEmpty()) {
      return Optional.empty();
    }
    requireAll(TLS, "TLS", given);
    return Optional.of(
        new TlsOptions(
            Path.of(values.get("keyStore")),
            values.get("keyStorePassword"),
            Path.of(values.get("trustStore")),
            values.get("trustStorePassword")));
  }

  private void requireAll(List<String> needed, String feature, List<String> given) {
    List<String> missing = needed.stream().filter(each -> !values.containsKey(each)).toList();
    if (!missing.isEmpty()) {
      throw new IllegalArgumentException(
          "%s is only partly configured. Set %s, or remove %s."
              .formatted(feature, String.join(", ", missing), String.join(", ", given)));
    }
  }

  private <T> Optional<T> parse(String property, Function<String, T> parser) {
    try {
      return Optional.ofNullable(values.get(property)).map(parser);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(property + ": " + e.getMessage(), e);
    }
  }
}
