package io.levee.activemq.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Checkout;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import io.levee.testkit.process.SelfSignedKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Suspends a client or its broker, with default settings and with the manual's URLs. */
@Tag("slow")
@Tag("harnesses")
@DisabledOnOs(OS.WINDOWS)
final class PausedPeerTest {

  private static final String[] CONNECTORS = {
    "tcp", "nio", "ssl", "nio+ssl", "auto", "auto+nio", "auto+ssl", "auto+nio+ssl"
  };

  private final List<TestBroker> brokers = new ArrayList<>();
  private SelfSignedKey key;

  @TempDir Path directory;

  @BeforeEach
  void createKey() throws IOException {
    key = new SelfSignedKey(directory, List.of("127.0.0.1"));
  }

  @AfterEach
  void stop() {
    brokers.forEach(TestBroker::close);
  }

  /** KahaDB is the control. With the manual's URL, or in the handshake, it allows less. */
  @Test
  void aClientKeepsItsConnectionOverAPause() throws Exception {
    List<String> levee = start(Store.LEVEE, CONNECTORS);
    List<String> urls = new ArrayList<>(start(Store.KAHADB, CONNECTORS));
    for (String address : levee) {
      urls.add(address);
      urls.add(manualUrl(address, address, address));
    }
    try (ForkedJvm connected = client("pause", urls)) {
      connected.awaitLine(PausedPeerClient.READY);
      signal("STOP", connected);
      try (ForkedJvm connecting = client("handshake", levee)) {
        Thread.sleep(30_000);
        signal("CONT", connected);
        connected.sendLine("");

        assertThat(results(connected))
            .hasSize(2 * urls.size())
            .allMatch(line -> line.endsWith(" 0 disconnects"));
        assertThat(results(connecting))
            .hasSize(2 * levee.size())
            .allMatch(line -> line.endsWith(" greeted"));
      }
    }
  }

  /** The kernel of a suspended broker accepts connections, and data until its buffers are full. */
  @Test
  void aClientLeavesASilentLeaderWhileItWritesOrShakesHands() throws Exception {
    List<String> silent = start(Store.LEVEE, "tcp", "ssl", "nio+ssl");
    List<String> next = start(Store.LEVEE, "tcp", "ssl", "nio+ssl");
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < silent.size(); i++) {
      urls.add(manualUrl(silent.get(i), next.get(i), next.get(i)) + "&randomize=false");
    }
    try (ForkedJvm client = client("leave", urls)) {
      client.awaitLine(PausedPeerClient.READY);
      brokers.get(0).pause();
      client.sendLine("");

      assertThat(results(client))
          .hasSize(2 * urls.size())
          .allMatch(line -> line.contains(" sent after "));
    }
  }

  /** Starts a broker, on Levee as a cluster of one, and returns its addresses for clients. */
  private List<String> start(Store store, String... schemes) throws Exception {
    TestBroker broker = new TestBroker(store, directory.resolve("broker-" + brokers.size()));
    brokers.add(broker);
    String peers = "a=127.0.0.1:" + Ports.free();
    broker
        .withLevee(adapter -> adapter.setNodeId("a"))
        .withLevee(adapter -> adapter.setPeers(peers));
    List<String> addresses = new ArrayList<>();
    for (String scheme : schemes) {
      String address = "://127.0.0.1:" + Ports.free();
      broker.with(service -> service.addConnector(scheme + address));
      addresses.add((scheme.endsWith("ssl") ? "ssl" : "tcp") + address);
    }
    broker.forked(key.jvmOptions()).start();
    return addresses;
  }

  private static String manualUrl(String... addresses) throws IOException {
    String start = "failover:(" + addresses[0].substring(0, 3);
    String printed =
        Checkout.page("operate/replication.md")
            .lines()
            .filter(line -> line.startsWith(start))
            .findFirst()
            .orElseThrow();
    Iterator<String> each = List.of(addresses).iterator();
    return Pattern.compile("\\w+://[^?,)]+").matcher(printed).replaceAll(match -> each.next());
  }

  private ForkedJvm client(String mode, List<String> urls) throws IOException {
    String[] arguments = Stream.concat(Stream.of(mode), urls.stream()).toArray(String[]::new);
    return ForkedJvm.start(List.of(key.jvmOptions()), PausedPeerClient.class, arguments);
  }

  private static List<String> results(ForkedJvm client) throws IOException {
    List<String> output = client.readAll();
    output.forEach(System.out::println);
    return output.stream().filter(line -> line.startsWith(PausedPeerClient.RESULT)).toList();
  }

  private static void signal(String name, ForkedJvm process) throws IOException {
    Launcher.of("sh", "-c", "kill -" + name + " " + process.pid()).run();
  }
}
