package io.levee.installed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sample configurations, the scripts and the command on ActiveMQ 5.19. */
@Tag("slow")
@Tag("versions")
final class ActiveMq5SamplesTest {

  private static final List<String> ORDERS = List.of("order 1", "order 2", "order 3");

  @TempDir private Path directory;

  @Test
  void aBacklogMigratesToRocksDbWithEverySettingOnAndGoesBackToKahaDb() throws Exception {
    Installation installation = withBacklogInKahaDb("kahadb");
    Path home = installation.home();
    Terminal terminal = installation.terminal();
    int monitorPort = Ports.free();
    Configuration all = sample().withOnlyOpenWire().withEverythingOn().withMonitorPort(monitorPort);
    installation.configure(new Configuration(all.text().replace("\"leveldb\"", "\"rocksdb\"")));

    try (InstalledBroker broker =
        InstalledBroker.launchScript(installation, home.resolve("levee/deploy/run-broker"))
            .awaitStarted()) {
      assertThat(broker.console()).contains("Copied 3 messages", "index: RocksDB");
      await()
          .untilAsserted(() ->
              assertThat(InstalledBroker.metrics(monitorPort))
                  .contains("levee_active 1.0", "levee_failed 0.0", "{destination=\""));
      terminal.output("echo late | levee send --file - --lines --queue late --url " + broker.url());
      terminal.output("levee move levee late --to 'over openwire' --all --online --yes");
      broker.terminate();
    }
    terminal.output("levee check levee");
    terminal.output(installation.leveeAsOwner() + " export levee --kahadb back");

    installation.configure(sample().withKahaDb(installation.data().resolve("back")));
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      broker.assertReceives(List.of("order 1", "order 2", "order 3", "late"));
      assertThat(broker.console()).doesNotContain("Exception");
    }
  }

  @Test
  void theSecondBrokerMovesTheQueuesOfKahaDb() throws Exception {
    Installation installation = withBacklogInKahaDb("old");
    Path old = installation.data().resolve("old");
    installation.configure(sample().ignoring(old));

    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      installation.configure("mover.xml", Configuration.fromKahaDb(old, broker.address("tcp")));
      try (InstalledBroker mover = InstalledBroker.start(installation, "mover.xml")) {
        assertThat(mover.console()).contains("from-kahadb");
        broker.assertReceives(ORDERS);
      }
    }
  }

  @Test
  void aClusterMovesToTheNewestActiveMqNodeByNode() throws Exception {
    List<String> ids = List.of("a", "b", "c");
    try (InstalledCluster cluster = new InstalledCluster(directory, ids)) {
      cluster.start(ActiveMq.FIVE);
      String first = cluster.awaitActive();
      List<String> standbys = ids.stream().filter(id -> !id.equals(first)).toList();
      JmsClient client = cluster.connect();
      cluster.send(client);
      for (String id : standbys) {
        cluster.upgrade(id, ActiveMq.NEWEST);
        cluster.send(client);
      }

      // Each version leads after the other, and the old launcher restarts its broker in between.
      cluster.transfer(standbys.get(0));
      cluster.send(client);
      cluster.transfer(first);
      assertThat(cluster.broker(first).console()).contains("ActiveMQ 5.19.", "Restarting broker");
      // Closed before the next failover, after which a client rolls back what it had prefetched.
      JmsClient consumer = cluster.connect();
      cluster.assertReceivesAll(consumer);
      consumer.close();
      cluster.send(client);

      cluster.upgrade(first, ActiveMq.NEWEST);
      cluster.assertReceivesAll(client);
      client.close();
      // Succeeds only when the last node has caught up.
      cluster.levee("prepare-stop " + standbys.get(1) + " --wait");
    }
  }

  private static Configuration sample() throws IOException {
    return Configuration.released().onFreeLocalPorts();
  }

  private Installation withBacklogInKahaDb(String name) throws Exception {
    Installation installation = Installation.make(directory, ActiveMq.FIVE);
    installation.addLevee(Zip.BROKER_ACTIVEMQ5);
    installation.configure(sample().withKahaDb(installation.data().resolve(name)));
    try (InstalledBroker broker = InstalledBroker.start(installation)) {
      broker.send(ORDERS);
    }
    return installation;
  }
}
