package io.levee.monitor;

import static io.levee.Commands.isInstalled;
import static io.levee.monitor.Http.await;
import static io.levee.monitor.Monitored.adapter;
import static io.levee.monitor.Monitored.send;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.testkit.process.Platform;
import jakarta.jms.ResourceAllocationException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shipped alert rules and dashboard, on a real Prometheus that scrapes real brokers. */
@Tag("slow")
final class PrometheusTest {

  private static final List<Http> NODES = Stream.generate(Http::onFreePort).limit(3).toList();
  private static final Http FULL = Http.onFreePort();
  private static final Http DAMAGED = Http.onFreePort();

  private static Prometheus prometheus;

  @TempDir Path directory;

  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private final AtomicInteger brokersCreated = new AtomicInteger();

  @BeforeAll
  static void startPrometheus(@TempDir Path directory) throws IOException {
    assumeTrue(isInstalled("prometheus"), "prometheus is not installed");
    prometheus =
        new Prometheus(
            directory,
            Map.of("cluster", NODES, "full", List.of(FULL), "damaged", List.of(DAMAGED)));
  }

  @AfterAll
  static void stopPrometheus() {
    if (prometheus != null) {
      prometheus.close();
    }
  }

  @AfterEach
  void stop() throws Exception {
    while (!running.isEmpty()) {
      running.pop().close();
    }
  }

  @Test
  void promtoolAcceptsTheRules() throws Exception {
    Prometheus.promtool("", "check", "rules", "--lint-fatal", Prometheus.RULES.toString());
  }

  @Test
  void fullDiskFiresItsAlertUntilThereIsRoom() throws Exception {
    assumeTrue(Platform.isRoot(), "needs root");
    assertThat(run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", directory.toString()))
        .isTrue();
    running.push(() -> assertThat(run("umount", "-l", directory.toString())).isTrue());
    LeveePersistenceAdapter adapter = adapter(directory, FULL);
    adapter.setDiskReserve("32mb");
    adapter.setWriteBufferSize("1mb");
    BrokerService broker = start("full", adapter);
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    send(broker, "orders", "first");
    awaitHealthy("full", 1);

    Path filler = directory.resolve("filler");
    Files.write(filler, new byte[(int) directory.toFile().getUsableSpace() - (50 << 20)]);
    assertThatThrownBy(
            () -> {
              for (int count = 0; count < 2000; count++) {
                send(broker, "orders", "x".repeat(100_000));
                Thread.sleep(5); // the broker looks at the disk ten times a second
              }
            })
        .isInstanceOf(ResourceAllocationException.class);
    await()
        .until(() ->
            prometheus
                .firing("full")
                .containsAll(List.of("LeveeDiskFull", "LeveeProducersBlocked")));
    assertThat(FULL.metrics()).contains("levee_producers_blocked{reason=\"disk_reserve\"} 1.0");
    assertThat(FULL.probes()).as("consumers must still get in").containsOnly(200);

    Files.delete(filler);
    awaitHealthy("full", 1);
  }

  @Test
  void scrubDamageFiresItsAlert() throws Exception {
    String text = "damage-me".repeat(50);
    LeveePersistenceAdapter adapter = adapter(directory, DAMAGED);
    BrokerService broker = start("damaged", adapter);
    send(broker, "orders", text, "second");
    awaitHealthy("damaged", 1);

    Monitored.overwrite(directory, text);
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    ObjectName name = new ObjectName("*:brokerName=damaged,service=PersistenceAdapter,*");
    beans.invoke(beans.queryNames(name, null).iterator().next(), "startScrub", null, null);

    await().until(() -> prometheus.firing("damaged").contains("LeveeLiveDataDamaged"));
    assertThat(DAMAGED.probes()).containsOnly(200);
  }

  @Test
  void clusterFillsTheDashboardAndALostLeaderFiresItsAlert() throws Exception {
    List<BrokerSupervisor> nodes = startCluster();
    await().until(() -> NODES.stream().allMatch(node -> node.get("/ready").status() == 200));
    send(
        await()
            .until(
                () -> nodes.get(NODES.indexOf(leader())).activeBroker().orElseThrow(), any -> true),
        "a\"\\\nb",
        "x");
    awaitHealthy("cluster", 3);
    await()
        .until(() ->
            !prometheus
                .query("count by (cluster_id) (levee:node:members{cluster_id!=''}) == 3")
                .isEmpty());

    for (String query : dashboardQueries()) {
      await().alias(query).until(() -> !prometheus.query("(" + query + ") >= 0").isEmpty());
    }
    assertThat(leader().metrics())
        .contains("levee_quota_limit_bytes{quota=\"queue://>\"} 1.073741824E9")
        .anyMatch(line -> line.matches("levee_quota_used_bytes\\{quota=\"queue://>\"} [1-9].*"));
    Prometheus.promtool(leader().get("/metrics").body(), "check", "metrics");
    assertThat(metricsInRules())
        .isNotEmpty()
        .allSatisfy(metric -> assertThat(prometheus.query(metric)).as(metric).isNotEmpty());

    Http leader = leader();
    BrokerSupervisor leading = nodes.get(NODES.indexOf(leader));
    int created = brokersCreated.get();
    nodes.stream().filter(node -> !node.equals(leading)).forEach(BrokerSupervisor::close);
    long deadline = System.nanoTime() + 90_000_000_000L;
    while (!leader.get("/active").body().equals("The broker is a standby.\n")) {
      assertThat(leader.get("/live").status()).as("while the broker restarts").isEqualTo(200);
      assertThat(System.nanoTime() - deadline).isNegative();
      Thread.sleep(2);
    }
    assertThat(brokersCreated.get()).isGreaterThan(created);
    await().until(leader::probes, List.of(200, 503, 503)::equals);
    await()
        .until(() ->
            prometheus
                .firing("cluster")
                .containsAll(
                    List.of(
                        "LeveeNoLeader",
                        "LeveeNoActiveBroker",
                        "LeveeUnreachable",
                        "LeveeMemberMissing")));

    leading.close();
    assertThat(NODES).allMatch(node -> Http.isFree(node.port()));
  }

  private Http leader() {
    return await().until(this::activeNodes, active -> active.size() == 1).get(0);
  }

  private List<Http> activeNodes() {
    return NODES.stream().filter(node -> node.get("/active").status() == 200).toList();
  }

  private List<BrokerSupervisor> startCluster() throws Exception {
    String peers =
        IntStream.range(0, NODES.size())
            .mapToObj(index -> "n" + index + "=" + Http.onFreePort().address())
            .collect(joining(","));
    List<BrokerSupervisor> nodes = new ArrayList<>();
    for (Http endpoint : NODES) {
      String id = "n" + nodes.size();
      BrokerSupervisor node =
          BrokerSupervisor.start(() -> {
            brokersCreated.incrementAndGet();
            LeveePersistenceAdapter adapter = adapter(directory.resolve(id), endpoint);
            adapter.setNodeId(id);
            adapter.setPeers(peers);
            adapter.setArchiveDirectory(directory.resolve("archive").toString());
            adapter.setElectionTimeoutMillis(3000);
            StoreQuota quota = new StoreQuota();
            quota.setQueue(">");
            quota.setLimit("1gb");
            adapter.setStoreQuotas(List.of(quota));
            return Monitored.broker("cluster", adapter);
          });
      running.push(node);
      nodes.add(node);
    }
    return nodes;
  }

  private BrokerService start(String name, LeveePersistenceAdapter adapter) throws Exception {
    BrokerService broker = Monitored.broker(name, adapter);
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    running.push(broker::stop);
    broker.start();
    return broker;
  }

  private static void awaitHealthy(String job, int brokers) {
    await()
        .until(() ->
            prometheus.query("levee_ready{job='" + job + "'} == 1").size() == brokers
                && prometheus.firing(job).isEmpty());
  }

  private static List<String> dashboardQueries() throws IOException {
    List<String> queries =
        new ObjectMapper()
            .readTree(Prometheus.RULES.resolveSibling("grafana-dashboard.json").toFile())
            .findValuesAsText("expr");
    assertThat(queries).hasSizeGreaterThan(10);
    return queries.stream()
        .map(query -> query.replace("$job", "cluster").replace("$instance", ".+"))
        .map(query -> query.replace("$__rate_interval", "1m"))
        .toList();
  }

  private static List<String> metricsInRules() throws IOException {
    return Pattern.compile("levee_\\w+(\\{(data|cause|role)=[^}]*})?")
        .matcher(Files.readString(Prometheus.RULES))
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private static boolean run(String... command) throws Exception {
    return new ProcessBuilder(command).start().waitFor() == 0;
  }
}
