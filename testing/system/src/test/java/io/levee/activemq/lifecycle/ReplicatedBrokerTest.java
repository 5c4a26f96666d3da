package io.levee.activemq.lifecycle;

import static io.levee.BrokerSetups.leveeIn;
import static io.levee.Tasks.inBackground;
import static io.levee.activemq.lifecycle.Clients.connect;
import static io.levee.activemq.lifecycle.Clients.drain;
import static io.levee.system.TestBroker.LIMIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.levee.BrokerSetups;
import io.levee.activemq.AdapterInternals;
import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.Logged;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.Quotas;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.cli.Levee;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.cluster.Cluster;
import io.levee.store.Bytes;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.store.cluster.ReplicaRole;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.Ports;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.management.InstanceAlreadyExistsException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.timer.Timer;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.BrokerStoppedException;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.SharedFileLocker;
import org.apache.activemq.store.memory.MemoryPersistenceAdapter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The settings, start and stop of a replicated broker, on a cluster of one node. */
@Timeout(300)
@Tag("slow")
final class ReplicatedBrokerTest {

  interface Setting {
    void apply(BrokerService broker, LeveePersistenceAdapter adapter) throws Exception;
  }

  @TempDir private Path root;
  private TestCluster cluster;
  @AutoClose private TestBroker node;

  @BeforeEach
  void configureNode() {
    cluster = BrokerSetups.cluster(root, "solo");
    node = cluster.node("solo");
  }

  private BrokerService broker(Setting setting) throws Exception {
    BrokerService broker = node.newBroker();
    setting.apply(broker, adapter(broker));
    return broker;
  }

  private static LeveePersistenceAdapter adapter(BrokerService broker) throws IOException {
    return (LeveePersistenceAdapter) broker.getPersistenceAdapter();
  }

  private BrokerService singleBroker(Setting setting) throws Exception {
    return broker((broker, replicated) -> {
      LeveePersistenceAdapter single = leveeIn(node.directory());
      broker.setPersistenceAdapter(single);
      setting.apply(broker, single);
    });
  }

  @Test
  void storeQuotaHoldsInTheNextTerm() throws Exception {
    node.withLevee(adapter -> adapter.setStoreQuotas(List.of(Quotas.shared("orders.>", "1"))));
    node.start();
    node.service();
    sendTo("orders.eu");
    node.close();
    node.start();
    node.service().getSystemUsage().setSendFailIfNoSpace(true);

    assertThatThrownBy(() -> sendTo("orders.us")).isInstanceOf(ResourceAllocationException.class);
    sendTo("other");
    node.service().removeDestination(new ActiveMQQueue("orders.eu"));
    sendTo("orders.us");
  }

  private void sendTo(String queue) throws JMSException {
    try (Connection connection = new ActiveMQConnectionFactory(node.url()).createConnection()) {
      Session session = connection.createSession();
      session.createProducer(session.createQueue(queue)).send(session.createMessage());
    }
  }

  private static Arguments refusal(String message, Setting setting) {
    return arguments(message, setting);
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        refusal("Set peers, or remove nodeId", (broker, adapter) -> adapter.setPeers("")),
        refusal("Set nodeId, or remove peers", (broker, adapter) -> adapter.setNodeId(null)),
        refusal("'other' is not in the peer list", (broker, adapter) -> adapter.setNodeId("other")),
        refusal("peers: Invalid peer 'solo'", (broker, adapter) -> adapter.setPeers("solo")),
        refusal(
            "Set keyStore, trustStore, trustStorePassword, or remove keyStorePassword.",
            (broker, adapter) -> adapter.setKeyStorePassword("secret")),
        refusal(
            "electionTimeoutMillis: Invalid election timeout of 5 ms",
            (broker, adapter) -> adapter.setElectionTimeoutMillis(5)),
        refusal(
            "raftLogRetention: Invalid log retention",
            (broker, adapter) -> adapter.setRaftLogRetention("1kb")),
        refusal("useLock=false cannot be used", (broker, adapter) -> adapter.setUseLock(false)),
        refusal(
            "A custom locker cannot be used",
            (broker, adapter) -> adapter.setLocker(new SharedFileLocker())),
        refusal(
            "deleteAllMessagesOnStartup cannot be used",
            (broker, adapter) -> broker.setDeleteAllMessagesOnStartup(true)),
        refusal(
            "copyFrom cannot be used",
            (broker, adapter) -> adapter.setCopyFrom(new MemoryPersistenceAdapter())),
        refusal(
            "inDoubtAtStart other than keep cannot be used",
            (broker, adapter) -> adapter.setInDoubtAtStart("rollback")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refusals")
  void aBadSettingIsRefusedBeforeTheDirectoryIsCreated(String message, Setting setting) {
    assertThatThrownBy(() -> BrokerSupervisor.start(() -> broker(setting)))
        .hasMessageContaining(message)
        .hasMessageNotContaining("secret");
    assertThat(node.directory()).doesNotExist();
  }

  @Test
  void anIncompleteMigrationCannotStartACluster() throws Exception {
    Path place = Files.createDirectories(node.directory()).resolve("store");
    try (MessageStore store = LevelDbMessageStore.open(place, StoreOptions.DEFAULT)) {
      store.collections().declare(BrokerCollections.MIGRATION);
      StoreTransaction note = store.begin();
      note.put(BrokerCollections.MIGRATION, Bytes.utf8("state"), Bytes.utf8("begun"));
      note.commit();
    }

    assertThatThrownBy(() -> BrokerSupervisor.start(() -> broker((broker, adapter) -> {})))
        .hasMessageContaining("holds an incomplete migration");
    assertThat(node.directory().resolve("replica.properties")).doesNotExist();
  }

  @Test
  void aSingleStoreBecomesANodeAndASingleStoreAgainOnlyByDetaching() throws Exception {
    BrokerService single = singleBroker((broker, adapter) -> {});
    single.start();
    Clients.send(node.url(), "orders", "single");
    single.stop();
    node.start();
    node.service();
    Clients.send(node.url(), "orders", "replicated");
    node.close();

    BrokerService wiping =
        singleBroker((broker, adapter) -> {
          broker.setDeleteAllMessagesOnStartup(true);
          adapter.setSkipDamagedMessages(true);
        });
    assertThatThrownBy(wiping::start)
        .hasMessageContaining("nodeId and peers are not set")
        .hasMessageContaining("levee cluster detach");
    BrokerService renamed =
        broker((broker, adapter) -> {
          broker.setBrokerName("renamed");
          adapter.setOtherBroker("refuse");
        });
    assertThatThrownBy(renamed::start).hasMessageContaining("belongs to broker 'node-solo'");

    Cluster.detach(node.directory(), StoreOptions.DEFAULT);
    BrokerService detached = singleBroker((broker, adapter) -> {});
    detached.start();
    try {
      assertThat(drain(node.url(), "orders")).containsExactly("single", "replicated");
    } finally {
      detached.stop();
    }
  }

  @Test
  void aStopEndsTheWaitOfAStandbyAndClosesItsNode() throws Exception {
    String peers = cluster.peers().get(0) + ",absent=127.0.0.1:" + Ports.free();
    node.withLevee(adapter -> adapter.setPeers(peers));
    BrokerService standby = broker((broker, adapter) -> adapter.setDatabaseLockedWaitDelay(10));
    LeveePersistenceAdapter adapter = adapter(standby);
    Future<Void> start = inBackground(standby::start);
    await().atMost(LIMIT).until(() -> adapter.replicaStatus().isPresent());
    assertThatThrownBy(() -> connect(node.url())).hasRootCauseInstanceOf(ConnectException.class);

    standby.stop();

    assertThatThrownBy(start::get).hasCauseInstanceOf(BrokerStoppedException.class);
    assertThat(adapter.replicaStatus().orElseThrow().role()).isEqualTo(ReplicaRole.STOPPED);
    node.start();
    node.close();
    node.supervisor().awaitTermination();
    assertThat(node.status().role()).isEqualTo(ReplicaRole.STOPPED);
  }

  @Test
  void aNewLeaderBindsItsPortBeforeItsBrokerStartsAndFreesItAfterAFailure() throws Exception {
    URI address = URI.create(node.url());
    BrokerService broker = node.newBroker();
    broker.setPlugins(
        new BrokerPlugin[] {
          next -> {
            new Socket(address.getHost(), address.getPort()).close();
            throw new IOException("connected");
          }
        });

    assertThatThrownBy(broker::start).hasMessage("connected");

    assertThatThrownBy(() -> connect(node.url())).hasRootCauseInstanceOf(ConnectException.class);
  }

  /** The adapter then ends the leadership itself, which must not count as losing it. */
  @Test
  void aFailedStartOfTheAdapterRequestsNoRestart() throws Exception {
    BrokerService broker = node.newBroker();
    ObjectName taken =
        BrokerMBeanSupport.createPersistenceAdapterName(
            broker.getBrokerObjectName().toString(), adapter(broker).toString());
    MBeanServer jmx = ManagementFactory.getPlatformMBeanServer();
    jmx.registerMBean(new Timer(), taken);
    try {
      assertThatThrownBy(broker::start).isInstanceOf(InstanceAlreadyExistsException.class);
    } finally {
      jmx.unregisterMBean(taken);
    }
    assertThat(broker.isRestartRequested()).isFalse();
  }

  @Test
  void theCopiesOfAFanOutShareOneCommit() throws Exception {
    node.start();
    node.service();
    Clients.send(node.url(), "a,b,c", "first");
    StoreGate gate = AdapterInternals.handle(node.adapter()).gate();
    long before = gate.metrics().orElseThrow().syncs().count();

    Clients.send(node.url(), "a,b,c", "second");

    assertThat(gate.metrics().orElseThrow().syncs().count()).isEqualTo(before + 1);
    for (String queue : List.of("a", "b", "c")) {
      assertThat(drain(node.url(), queue)).containsExactly("first", "second");
    }
  }

  /** The loop of {@code bin/activemq}, which reads its configuration again. */
  @Test
  void aRestartKeepsTheNodeRunningUnlessItsSettingsChange() throws Exception {
    BrokerService first = node.newBroker();
    LeveePersistenceAdapter firstAdapter = adapter(first);
    first.start();
    Clients.send(node.url(), "orders", "kept");
    first.getAdminView().restart();
    assertThat(firstAdapter.replicaStatus().orElseThrow().role()).isEqualTo(ReplicaRole.LEADER);

    BrokerService second = node.newBroker();
    second.start();
    second.getAdminView().restart();
    assertThat(firstAdapter.replicaStatus().orElseThrow().role()).isEqualTo(ReplicaRole.LEADER);

    BrokerService third = broker((broker, adapter) -> adapter.setRaftLogRetention("8mb"));
    third.start();
    try {
      assertThat(firstAdapter.replicaStatus().orElseThrow().role()).isEqualTo(ReplicaRole.STOPPED);
      assertThat(drain(node.url(), "orders")).containsExactly("kept");
    } finally {
      third.stop();
    }
  }

  @Test
  void aDamagedMessagePausesItsQueueOnTheOnlyMember() throws Exception {
    String body = "damaged-body".repeat(100);
    node.start();
    node.service();
    Clients.send(node.url(), "orders", body, "next");
    node.close();
    flipABitOf(body);
    Logged log = Logged.fromNowOn();
    node.start();

    assertThatThrownBy(node.service().getDestination(new ActiveMQQueue("orders"))::browse)
        .hasMessageContainingAll("incomplete", "is paused");
    assertThat(node.adapter().pausedDestinations()).contains(Set.of("queue://orders"));
    Clients.send(node.url(), "other", "served");
    assertThat(drain(node.url(), "other")).containsExactly("served");

    String error = log.lines().stream().filter(line -> line.contains("levee skip")).findAny().get();
    Object[] command = error.substring(error.indexOf("skip ")).split(" ", -1);
    assertThat(Levee.run(command).status()).isZero();
    assertThat(drain(node.url(), "orders")).containsExactly("next");
  }

  @Test
  void aDamagedIndexIsNotRepairedInPlace() throws Exception {
    node.start();
    node.service();
    node.close();
    Path manifest = storeFiles("MANIFEST-").get(0);
    Files.writeString(manifest, "x".repeat((int) Files.size(manifest)));
    node.withLevee(adapter -> adapter.setSkipDamagedMessages(true));

    assertThatThrownBy(
            () -> {
              node.start();
              node.supervisor().awaitTermination();
            })
        .hasMessageContaining("its store is damaged");
    assertThat(manifest).content().matches("x+");
  }

  private void flipABitOf(String text) throws IOException {
    int damaged = 0;
    for (Path segment : storeFiles("segment-")) {
      byte[] content = Files.readAllBytes(segment);
      int at = new String(content, ISO_8859_1).indexOf(text);
      if (at >= 0) {
        content[at + text.length() / 2] ^= 1;
        Files.write(segment, content);
        damaged++;
      }
    }
    assertThat(damaged).as("segments with the message").isEqualTo(1);
  }

  private List<Path> storeFiles(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(node.directory().resolve("store"))) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }
}
