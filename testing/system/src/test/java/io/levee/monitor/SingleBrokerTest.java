package io.levee.monitor;

import static io.levee.monitor.Http.await;
import static io.levee.monitor.Monitored.adapter;
import static io.levee.monitor.Monitored.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.leveldb.engine.directory.NumberedFiles;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SingleBrokerTest {

  @TempDir Path directory;

  private final Http http = Http.onFreePort();
  private final List<BrokerService> brokers = new ArrayList<>();

  private BrokerService broker(LeveePersistenceAdapter adapter) throws Exception {
    BrokerService broker = Monitored.broker("single", adapter);
    brokers.add(broker);
    return broker;
  }

  @AfterEach
  void stop() throws Exception {
    for (BrokerService broker : brokers) {
      broker.stop();
    }
  }

  @Test
  void standbyIsReadyAndBecomesActiveWhenItTakesOver() throws Exception {
    BrokerService first = broker(adapter(directory, http));
    first.start();
    Http standby = Http.onFreePort();
    BrokerService second = broker(adapter(directory, standby));
    second.setStartAsync(true);
    second.start();

    await().until(standby::probes, List.of(200, 200, 503)::equals);
    assertThat(standby.get("/active").body()).isEqualTo("The broker is a standby.\n");
    assertThat(await().until(standby::metrics, lines -> lines.contains("levee_ready 1.0")))
        .contains(
            "levee_active 0.0", "levee_standby 1.0", "levee_broker_info{broker_name=\"single\"} 1")
        .anyMatch(line -> line.matches("levee_local_disk_free_bytes [1-9].*"))
        .noneMatch(line -> line.startsWith("levee_replica") || line.startsWith("levee_backlog"));
    await().until(http::probes, List.of(200, 200, 200)::equals);
    assertThat(http.metrics()).noneMatch(line -> line.startsWith("levee_archive"));
    assertThat(http.get("/").status()).isEqualTo(404);

    first.stop();
    assertThat(Http.isFree(http.port())).isTrue();
    await().until(standby::probes, List.of(200, 200, 200)::equals);
  }

  @Test
  void failingArchiveShowsInTheMetricsAndFailsNoProbe() throws Exception {
    Path archive = Files.createFile(directory.resolve("archive"));
    LeveePersistenceAdapter adapter = adapter(directory, http);
    adapter.setArchiveDirectory(archive.toString());
    BrokerService broker = broker(adapter);
    broker.start();
    send(broker, "orders", "1");

    assertThat(await().until(http::metrics, lines -> lines.contains("levee_archive_failing 1.0")))
        .contains("levee_archive_restorable 0.0", "levee_archive_gaps 0.0")
        .anyMatch(line -> line.matches("levee_archive_lag_commits [1-9].*"));
    await().until(http::probes, List.of(200, 200, 200)::equals);

    Files.delete(archive);
    List<String> healthy = List.of("levee_archive_failing 0.0", "levee_archive_restorable 1.0");
    await().until(http::metrics, lines -> lines.containsAll(healthy));
  }

  @Test
  void largestBacklogsGetSeriesAndTheirNamesStayText() throws Exception {
    LeveePersistenceAdapter adapter = adapter(directory, http);
    adapter.setMonitorMaxDestinations(3);
    BrokerService broker = broker(adapter);
    broker.start();
    long before = System.currentTimeMillis();
    send(broker, "small", "1");
    send(broker, "a\"} 1\nlevee_failed{x=\"\\", "1", "2");
    send(broker, "é".repeat(5000), "1", "2", "3");
    send(broker, "orders", "1", "2", "3", "4");

    List<String> lines =
        await().until(http::metrics, all -> all.contains("levee_backlog_messages 10.0"));

    assertThat(lines).contains("levee_destinations 4.0", "levee_destinations_omitted 1.0");
    assertThat(lines)
        .filteredOn(line -> line.startsWith("levee_destination_messages"))
        .map(line -> line.replaceFirst(" #\\d+\"", " #id\"").replace("é".repeat(200), "cut"))
        .containsExactly(
            "levee_destination_messages{destination=\"a\\\"} 1\\\\u000alevee_failed{x=\\\"\\\\ #id\",kind=\"queue\"} 2.0",
            "levee_destination_messages{destination=\"orders\",kind=\"queue\"} 4.0",
            "levee_destination_messages{destination=\"cut #id\",kind=\"queue\"} 3.0");
    double elapsed = (System.currentTimeMillis() - before) / 1000.0;
    assertThat(lines)
        .filteredOn(line -> line.startsWith("levee_destination_oldest_message_age_seconds"))
        .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .hasSize(3)
        .allSatisfy(age -> assertThat(age).isBetween(0.0, elapsed))
        .anySatisfy(age -> assertThat(age).isPositive());
  }

  private void sendAndStop(String text) throws Exception {
    BrokerService broker = broker(adapter(directory, http));
    broker.start();
    send(broker, "orders", text);
    broker.stop();
  }

  @Test
  void pausedQueueHasAMetricAndFailsNoProbe() throws Exception {
    String text = "damage-me".repeat(50);
    sendAndStop(text);
    Monitored.overwrite(directory, text);
    BrokerService broker = broker(adapter(directory, http));
    broker.start();
    Destination orders = broker.getDestination(new ActiveMQQueue("orders"));

    assertThatThrownBy(orders::browse).hasMessageContainingAll("incomplete", "is paused");

    List<String> paused =
        List.of("levee_paused{address=\"queue://orders\"} 1.0", "levee_paused_destinations 1.0");
    await().until(http::metrics, lines -> lines.containsAll(paused));
    await().until(http::probes, List.of(200, 200, 200)::equals);
    broker.removeDestination(orders.getActiveMQDestination());
    await().until(http::metrics, lines -> lines.contains("levee_paused_destinations 0.0"));
    assertThat(http.metrics()).doesNotContainAnyElementsOf(paused);
  }

  @Test
  void failureOutlastsTheBrokersStopAndIsCountedAfterItsRestart() throws Exception {
    sendAndStop("first".repeat(100)); // a start opens the segment of each queue's first message
    sendAndStop("second".repeat(100));
    SortedMap<Long, Path> segments =
        NumberedFiles.in(directory.resolve("store"), NumberedFiles.SEGMENT);
    Path segment = segments.get(segments.lastKey());

    LeveePersistenceAdapter adapter = adapter(directory, http);
    BrokerService failing = broker(adapter);
    failing.start();
    Files.move(segment, directory.resolve("lost"));
    Connection connection = Monitored.connect(failing);
    Session session = connection.createSession();
    CompletableFuture<Object> consumer =
        CompletableFuture.supplyAsync(
            () -> catchThrowable(() -> session.createConsumer(session.createQueue("orders"))));
    await().until(failing::isStopped);
    consumer.join();
    await().until(((ActiveMQConnection) connection)::isTransportFailed); // or the close fails
    connection.close();

    assertThat(http.probes()).containsOnly(503);
    assertThat(http.get("/live").body()).contains("The store has failed", "is missing");
    Files.move(directory.resolve("lost"), segment);
    broker(adapter).start();
    await().until(http::probes, List.of(200, 200, 200)::equals);
    await().until(http::metrics, lines -> lines.contains("levee_failures_total 1.0"));
  }

  @Test
  void brokerThatWaitsForItsVanishedStoreIsLive() throws Exception {
    Path home = directory.resolve("home");
    LeveePersistenceAdapter adapter = adapter(home, http);
    BrokerService failing = broker(adapter);
    failing.start();
    Path store = adapter.getDirectory().toPath().resolve("store");
    Files.move(store, directory.resolve("unmounted"));
    await().until(() -> catchThrowable(() -> send(failing, "orders", "a")) != null);
    await().until(failing::isStopped);
    assertThat(http.probes()).containsOnly(503);

    BrokerService waiting = broker(adapter(home, http));
    waiting.setStartAsync(true);
    waiting.start();

    // Every starting broker gives these answers for a moment.
    await().during(Duration.ofSeconds(1)).until(http::probes, List.of(200, 503, 503)::equals);
    Files.move(directory.resolve("unmounted"), store);
    await().until(http::probes, List.of(200, 200, 200)::equals);
    send(waiting, "orders", "b");
  }

  @Test
  void portInUseFailsTheStartBeforeTheStoreIsTouched() throws Exception {
    try (ServerSocket other = new ServerSocket(http.port(), 1, InetAddress.getLoopbackAddress())) {
      BrokerService broker = broker(adapter(directory, new Http(other.getLocalPort())));

      assertThatThrownBy(broker::start)
          .hasMessageStartingWith("Cannot listen on monitorAddress " + http.address())
          .hasMessageContaining("Free the port");
    }
    assertThat(directory).isEmptyDirectory();
  }
}
