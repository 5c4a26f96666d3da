package io.levee.installed;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** ActiveMQ installations with TLS, set up from the replication zip as its manual says. */
final class InstalledCluster implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final String PASSWORD = "not-for-the-log";

  private final Path directory;
  private final List<String> ids;
  private final Map<String, InstalledBroker> brokers = new TreeMap<>();
  private final Map<String, Installation> installations = new TreeMap<>();
  private final List<String> sent = new ArrayList<>();
  private final Instant began = Instant.now();
  private final Archive zip;
  private final String peers;
  private final List<Integer> clientPorts;
  private Terminal terminal;
  private int received;

  InstalledCluster(Path directory, List<String> ids) throws IOException {
    this.directory = directory;
    this.ids = ids;
    zip = Zip.BROKER_REPLICATION.read();
    List<Integer> ports = Ports.free(2 * ids.size());
    peers =
        ids.stream()
            .map(id -> id + "=localhost:" + ports.get(ids.indexOf(id)))
            .collect(joining(","));
    clientPorts = ports.subList(ids.size(), ports.size());
  }

  void start() throws Exception {
    start(ActiveMq.BUILT);
  }

  void start(ActiveMq version) throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    createCertificates();
    for (String id : ids) {
      launch(id, Installation.make(Files.createDirectory(directory.resolve(id)), version), version);
    }
  }

  /** Stops a node once the others can spare it, and starts it on another ActiveMQ. */
  void upgrade(String id, ActiveMq version) throws Exception {
    levee("prepare-stop " + id + " --wait");
    brokers.get(id).terminate();
    launch(id, installations.get(id).upgradeTo(version), version);
  }

  private void launch(String id, Installation installation, ActiveMq version) throws IOException {
    installation.addLevee(version.fullZip());
    installation.configure(
        Configuration.replicated(zip).asNode(id, peers, clientPorts.get(ids.indexOf(id))));
    Path conf = installation.home().resolve("conf");
    Files.copy(directory.resolve("localhost.p12"), conf.resolve("levee-node.p12"));
    Files.copy(directory.resolve("levee-trust.p12"), conf.resolve("levee-trust.p12"));
    Files.writeString(
        conf.resolve("credentials.properties"),
        "levee.keyStorePassword=" + PASSWORD + "\nlevee.trustStorePassword=" + PASSWORD);
    Files.writeString(
        conf.resolve("log4j2.properties"), zip.text("conf/log4j2-replication.properties"), APPEND);
    brokers.put(id, InstalledBroker.launch(installation, "activemq.xml"));
    installations.put(id, installation);
    terminal = new Terminal(directory, installation.home().resolve("bin/levee"));
  }

  private void createCertificates() throws Exception {
    String script = new ManualPage(zip.text("levee/docs/replication.md")).example("hosts=");
    new Terminal(directory, directory)
        .output(
            "set -e; export PATH=\"$JAVA_HOME/bin:$PATH\" JAVA_TOOL_OPTIONS=\"$LEVEE_JAVA_OPTS\""
                + (" CA_PASSWORD=another PASSWORD=" + PASSWORD + "\n")
                + script.replaceFirst("hosts=.*", "hosts=localhost"));
  }

  InstalledBroker broker(String id) {
    return brokers.get(id);
  }

  JmsClient connect() throws Exception {
    return JmsClient.overFailover(clientPorts);
  }

  /** Receives what {@link #send} has sent since the last call, in order, and nothing else. */
  void assertReceivesAll(JmsClient client) throws Exception {
    for (; received < sent.size(); received++) {
      assertThat(client.awaitMessage()).isEqualTo(sent.get(received));
    }
    assertThat(client.take()).isNull();
  }

  void send(JmsClient client) throws Exception {
    for (int count = 0; count < 10; count++) {
      String text = "message " + sent.size();
      client.send(text);
      sent.add(text);
    }
  }

  /** Runs {@code bin/levee cluster}, which must succeed and log nothing. Returns its output. */
  String levee(String command) throws Exception {
    Terminal.Result result =
        terminal.run(
            ("export LEVEE_KEY_STORE_PASSWORD=%s LEVEE_TRUST_STORE_PASSWORD=%s; levee cluster %s"
                    + " --peers %s --key-store admin.p12 --trust-store levee-trust.p12 --timeout 120")
                .formatted(PASSWORD, PASSWORD, command, peers));
    assertThat(result.err()).isEmpty();
    assertThat(result.status()).as(result.out()).isZero();
    return result.out();
  }

  /** Runs the stop command of the systemd unit, with no setting but the data directory. */
  Terminal.Result prepareStop(String id) throws Exception {
    Installation node = installations.get(id);
    return terminal.run(
        "ACTIVEMQ_DATA='%s' sh '%s/levee/deploy/prepare-stop'".formatted(node.data(), node.home()));
  }

  /** Kills a node and detaches its directory with {@code bin/levee}. Returns the output. */
  String killAndDetach(String id) throws Exception {
    brokers.get(id).kill();
    Installation node = installations.get(id);
    return terminal.output(
        node.leveeAsOwner() + " cluster detach '" + node.data().resolve("levee") + "'");
  }

  void transfer(String id) throws Exception {
    levee("transfer " + id);
    await().atMost(LIMIT).until(this::active, List.of(id)::equals);
    await()
        .atMost(LIMIT)
        .until(() -> brokers.values().stream().noneMatch(InstalledBroker::isStopping));
  }

  String awaitActive() {
    return await().atMost(LIMIT).until(this::active, active -> active.size() == 1).get(0);
  }

  private List<String> active() {
    return ids.stream().filter(id -> brokers.get(id).isActive()).toList();
  }

  void assertQuietLogs() {
    brokers.values().forEach(broker -> assertQuiet(broker.console()));
  }

  @Override
  public void close() {
    brokers.values().forEach(InstalledBroker::close);
  }

  private void assertQuiet(String console) {
    assertThat(console).doesNotContain("INFO  org.apache.ratis", PASSWORD);
    assertThat(console.lines().filter(line -> line.contains("server.GrpcLogAppender ")))
        .hasSizeLessThanOrEqualTo(2 + (int) Duration.between(began, Instant.now()).toMinutes());
  }
}
