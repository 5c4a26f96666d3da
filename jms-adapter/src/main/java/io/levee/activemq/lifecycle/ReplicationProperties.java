package io.levee.activemq.lifecycle;

import io.levee.activemq.host.PropertyText;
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

  private static final long MIN_INACTIVITY_MILLIS = 1_000;
  private static final long DEFAULT_INACTIVITY_MILLIS = 10_000;

  /** The default of ActiveMQ's client, which uses the lower of its own and the broker's. */
  private static final long MAX_INACTIVITY_MILLIS = 30_000;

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
    inactivityMillis(); // a standby must refuse a bad value too, not only once it leads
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

  /**
   * The inactivity timeout to announce. A client waits at least two of them, which should cover the
   * three election timeouts after which a silent leader is replaced.
   */
  public Duration clientInactivityTimeout() {
    long floor = Math.min(options().electionTimeout().toMillis() * 3 / 2, MAX_INACTIVITY_MILLIS);
    return Duration.ofMillis(Math.max(inactivityMillis(), floor));
  }

  private long inactivityMillis() {
    String property = "clientInactivityTimeoutMillis";
    long millis = parse(property, Long::parseLong).orElse(DEFAULT_INACTIVITY_MILLIS);
    if (millis < MIN_INACTIVITY_MILLIS || millis > MAX_INACTIVITY_MILLIS) {
      throw new IllegalArgumentException(
          "%s: Invalid timeout of %s ms. Use %s to %s."
              .formatted(property, millis, MIN_INACTIVITY_MILLIS, MAX_INACTIVITY_MILLIS));
    }
    return millis;
  }

  private Optional<ReplicaOptions> millis(
      String property, Function<Duration, ReplicaOptions> setter) {
    return parse(property, text -> setter.apply(Duration.ofMillis(Long.parseLong(text))));
  }

  private Optional<ReplicaOptions> size(String property, LongFunction<ReplicaOptions> setter) {
    return Optional.ofNullable(values.get(property))
        .map(text -> PropertyText.bytes(property, text))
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
