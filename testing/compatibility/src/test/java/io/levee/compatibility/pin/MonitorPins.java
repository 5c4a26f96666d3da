package io.levee.compatibility.pin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.MBeanServerFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/** Observes what Prometheus and an orchestrator's probes see at {@code monitorAddress}. */
final class MonitorPins {
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\w+) (\\w+)$");
  private static final Pattern SERIES = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? ");
  private static final Pattern LABEL = Pattern.compile("\\w+=\"[^\"]*\"");
  private static final int TIMEOUT_MILLIS = 60_000;

  private record Response(int status, String contentType, String body) {}

  private final String address = "127.0.0.1:" + Ports.free();

  private MonitorPins() {}

  /** A cluster's leader has the series of a single broker, and those of a node. */
  static List<String> metrics(Path scratch) throws Exception {
    MonitorPins monitor = new MonitorPins();
    StoreQuota quota = new StoreQuota();
    quota.setQueue("orders");
    quota.setLimit("1mb");
    LeveePersistenceAdapter adapter = AdapterPins.onlyNode();
    adapter.setStoreQuotas(List.of(quota));
    adapter.setArchiveDirectory(scratch.resolve("archive").toString());
    BrokerService broker = monitor.start(adapter, scratch.resolve("data"));
    try {
      broker.getDestination(new ActiveMQQueue("orders"));
      broker.getDestination(new ActiveMQTopic("news"));
      String[] sampled = {
        "\"orders\"", "\"news\"", "levee_ready 1", "levee_archive_", "levee_quota_", "cluster_id="
      };
      return series(monitor.await("GET", "/metrics", sampled).body());
    } finally {
      broker.stop();
    }
  }

  private static List<String> series(String page) {
    List<String> pins = new ArrayList<>();
    TYPE.matcher(page).results().forEach(type -> pins.add(type.group(1) + ": " + type.group(2)));
    for (MatchResult series : SERIES.matcher(page).results().toList()) {
      String name = series.group(1);
      pins.add(name);
      LABEL
          .matcher(Objects.requireNonNullElse(series.group(2), ""))
          .results()
          // The cluster's id is derived from a free port.
          .map(label -> label.group().replaceFirst("^(cluster_id)=.*", "$1"))
          .forEach(label -> pins.add(name + " " + label));
    }
    return pins;
  }

  static List<String> routes(Path scratch) throws Exception {
    MonitorPins monitor = new MonitorPins();
    BrokerService broker = monitor.start(new LeveePersistenceAdapter(), scratch);
    try {
      List<String> pins = new ArrayList<>();
      for (String path : List.of("/live", "/ready", "/active", "/metrics")) {
        for (String method : List.of("GET", "HEAD")) {
          Response response = monitor.await(method, path);
          pins.add(
              "%s %s: %s %s".formatted(method, path, response.status(), response.contentType()));
        }
      }
      return pins;
    } finally {
      broker.stop();
    }
  }

  private BrokerService start(LeveePersistenceAdapter adapter, Path directory) throws Exception {
    adapter.setMonitorAddress(address);
    return AdapterPins.start(adapter, directory, MBeanServerFactory.newMBeanServer());
  }

  /** The endpoint serves periodic samples, so this waits for a success that has all the texts. */
  private Response await(String method, String path, String... texts)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofMillis(TIMEOUT_MILLIS).toNanos();
    while (true) {
      Response response = request(method, path);
      if (response.status() == 200 && Stream.of(texts).allMatch(response.body()::contains)) {
        return response;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "Expected %s %s to return 200 and %s, but got %s"
                .formatted(method, path, List.of(texts), response));
      }
      Thread.sleep(100);
    }
  }

  private Response request(String method, String path) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection)
            URI.create("http://" + address + path).toURL().openConnection(Proxy.NO_PROXY);
    try {
      http.setRequestMethod(method);
      http.setReadTimeout(TIMEOUT_MILLIS);
      int status = http.getResponseCode();
      String body = status == 200 ? new String(http.getInputStream().readAllBytes(), UTF_8) : "";
      return new Response(status, http.getContentType(), body);
    } finally {
      http.disconnect();
    }
  }
}
