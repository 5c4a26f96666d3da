package io.levee.monitor;

import static io.levee.monitor.Http.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.activemq.admin.MonitoredBroker;
import io.levee.testkit.process.Ports;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shipped configuration on a real HAProxy, which checks real endpoints. The client ports are
 * plain sockets that stay open, as those of a frozen broker do, so only HAProxy can close a client.
 */
@Tag("slow")
final class HaproxyTest {

  private static final Path CONFIG = Path.of("src/main/haproxy/haproxy.cfg");
  private static final String CHECK = "option httpchk GET /active";
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int TIMEOUT_MILLIS = 60_000;

  private final class Node extends StubBroker {
    final int monitorPort = Ports.free();
    final ServerSocket clients = closeLater(new ServerSocket(0, 50, LOOPBACK));

    Node() throws IOException {
      super(Phase.STANDBY, Optional.empty());
      clients.setSoTimeout(TIMEOUT_MILLIS);
      closeLater(new Endpoint(new InetSocketAddress(LOOPBACK, monitorPort))).watch(this);
    }
  }

  @TempDir Path directory;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final List<Node> nodes = new ArrayList<>();
  private final int port = Ports.free();
  private final int statsPort = Ports.free();

  private <T extends AutoCloseable> T closeLater(T resource) {
    open.push(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  @Test
  void clientsFollowTheLeaderAndOnlyThoseOfADeposedOneAreClosed() throws Exception {
    start(CHECK);
    lead(0);
    Socket idle = connect(port);
    Socket served = accept(0);

    // HAProxy has checked the leader again meanwhile, and has closed the sessions of another node.
    nodes.get(2).phase = MonitoredBroker.Phase.ACTIVE;
    await().until(this::states, List.of("UP", "DOWN", "UP")::equals);
    lead(0);
    assertThat(ask("show sess").lines().filter(line -> line.contains("srv=mq1")))
        .as("when each side of the idle session times out")
        .singleElement()
        .asString()
        .containsPattern("re?x=2[34]d.*re?x=2[34]d");
    served.getOutputStream().write(7);
    assertThat(idle.getInputStream().read()).isEqualTo(7);

    lead(1);
    assertThat(idle.getInputStream().read()).isEqualTo(-1);
    connect(port).getOutputStream().write(8);
    assertThat(accept(1).getInputStream().read()).isEqualTo(8);
  }

  @Test
  void defaultCheckFindsTheActiveBroker() throws Exception {
    start("option httpchk");
    lead(1);

    connect(port).getOutputStream().write(7);

    assertThat(accept(1).getInputStream().read()).isEqualTo(7);
  }

  private void start(String check) throws IOException {
    Optional<Path> haproxy =
        Stream.concat(
                Stream.of(System.getenv("PATH").split(File.pathSeparator)), Stream.of("/usr/sbin"))
            .map(place -> Path.of(place, "haproxy"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(haproxy.isPresent(), "haproxy is not installed");
    String config = Files.readString(CONFIG);
    config = replace(config, CHECK, check);
    config = replace(config, "bind :61616", "bind 127.0.0.1:" + port);
    config = replace(config, "\nglobal\n", "\nglobal\n stats socket 127.0.0.1:" + statsPort + "\n");
    // A pause of this JVM must not depose a leader.
    config = replace(config, "timeout check 1500ms", "timeout check 60s");
    for (int number = 1; number <= 3; number++) {
      Node node = new Node();
      nodes.add(node);
      config =
          replace(
              config,
              "mq" + number + ".example.com:61616",
              "127.0.0.1:" + node.clients.getLocalPort() + " port " + node.monitorPort);
    }
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
    // With -dW, a warning about the configuration prevents the start.
    Process process =
        new ProcessBuilder(haproxy.get().toString(), "-dW", "-f", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    open.push(() -> process.destroyForcibly().waitFor());
    await()
        .ignoreException(ConnectException.class)
        .until(() -> !process.isAlive() || states().size() == 3);
    assertThat(process.isAlive()).as(Files.readString(directory.resolve("log"))).isTrue();
  }

  private static String replace(String config, String shipped, String replacement) {
    assertThat(config).containsOnlyOnce(shipped);
    return config.replace(shipped, replacement);
  }

  /** Makes one node the only active one, and waits until HAProxy has seen that. */
  private void lead(int leader) {
    nodes.forEach(node ->
        node.phase =
            node.equals(nodes.get(leader))
                ? MonitoredBroker.Phase.ACTIVE
                : MonitoredBroker.Phase.STANDBY);
    List<String> expected = Stream.of(0, 1, 2).map(i -> i == leader ? "UP" : "DOWN").toList();
    await().until(this::states, expected::equals);
  }

  private List<String> states() throws IOException {
    return ask("show stat")
        .lines()
        .filter(line -> line.startsWith("levee,mq"))
        .map(line -> line.split(",", -1)[17])
        .toList();
  }

  private String ask(String command) throws IOException {
    try (Socket socket = new Socket(LOOPBACK, statsPort)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write((command + "\n").getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  private Socket connect(int to) throws IOException {
    Socket socket = closeLater(new Socket(LOOPBACK, to));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  private Socket accept(int node) throws IOException {
    Socket socket = closeLater(nodes.get(node).clients.accept());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }
}
