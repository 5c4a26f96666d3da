package io.levee.hosts;

import static io.levee.Branches.xid;
import static io.levee.Commands.succeed;
import static io.levee.activemq.XaBrokerCase.branch;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.cli.Levee;
import io.levee.narayana.Narayana;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import io.levee.testkit.process.Ports;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.transaction.RollbackException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.security.SimpleAuthenticationPlugin;
import org.apache.activemq.util.IntrospectionSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What ActiveMQ 6.4 adds, and the wrong build on 5.19. Connections end with their broker. */
@Tag("slow")
final class OtherActiveMqTest {

  private static final ActiveMQQueue WORK = new ActiveMQQueue("work");

  @TempDir private Path directory;

  private static List<Path> jars(String version) throws IOException {
    try (Stream<Path> files =
        Files.list(Path.of(System.getProperty("basedir"), "target", "activemq-" + version))) {
      return files.toList();
    }
  }

  private static void addLogins(BrokerService broker) {
    SimpleAuthenticationPlugin logins = new SimpleAuthenticationPlugin();
    logins.setUserPasswords(Map.of("shop", "secret", "audit", "secret"));
    logins.setUserGroups(Map.of("shop", Set.of(), "audit", Set.of()));
    broker.setPlugins(new BrokerPlugin[] {logins});
  }

  private static XASession login(String url, String user) throws JMSException {
    XAConnection connection =
        new ActiveMQXAConnectionFactory(url).createXAConnection(user, "secret");
    connection.start();
    return connection.createXASession();
  }

  private static XAResource send(XASession session, int number, int flags) throws Exception {
    XAResource resource = session.getXAResource();
    resource.start(xid(number), flags);
    session.createProducer(WORK).send(session.createTextMessage("order " + number));
    resource.end(xid(number), XAResource.TMSUCCESS);
    return resource;
  }

  private static Xid[] listed(TestBroker broker, String user) throws Exception {
    return login(broker.url(), user).getXAResource().recover(XAResource.TMSTARTRSCAN);
  }

  private static String receive(TestBroker broker) throws JMSException {
    try (Connection connection =
        new ActiveMQConnectionFactory(broker.url()).createConnection("shop", "secret")) {
      connection.start();
      return ((TextMessage) connection.createSession().createConsumer(WORK).receive(60_000))
          .getText();
    }
  }

  @Test
  void aBranchKeepsItsWorkAndItsOwnerThroughAForeignJoinAnExportAndABackup() throws Exception {
    try (TestBroker broker = TestBroker.levee(directory).onActiveMq(jars("newest"))) {
      broker.with(OtherActiveMqTest::addLogins).start();
      XASession shop = login(broker.url(), "shop");
      XAResource own = send(shop, 1, XAResource.TMNOFLAGS);
      XASession audit = login(broker.url(), "audit");
      assertThatThrownBy(() -> send(audit, 1, XAResource.TMJOIN))
          .isInstanceOf(XAException.class)
          .hasMessageContaining("belongs to another login");
      assertThat(codeOf(() -> audit.getXAResource().rollback(xid(1))))
          .isEqualTo(XAException.XAER_NOTA);
      XASession apart = login(broker.url() + "?jms.rmIdFromConnectionId=true", "audit");
      assertThat(apart.getXAResource().isSameRM(own)).as("the error's remedy").isFalse();
      own.prepare(xid(1));
      send(shop, 2, XAResource.TMNOFLAGS).prepare(xid(2));
      succeed("xa", "commit", broker.directory(), branch(2), "--online", "--yes");

      broker.kill();
      Path export = directory.resolve("export.jsonl");
      assertThat(Levee.run("export", broker.directory(), export).status()).isNotZero();
      succeed("export", broker.directory(), export, "--in-doubt", "commit");
      succeed("backup", broker.directory(), directory.resolve("backup"));
      succeed("restore", directory.resolve("backup"), directory.resolve("restored"));
      broker.storeIn(directory.resolve("restored")).start();

      assertThat(listed(broker, "audit")).isEmpty();
      XAResource other = login(broker.url(), "audit").getXAResource();
      assertThat(codeOf(() -> other.rollback(xid(1)))).isEqualTo(XAException.XAER_NOTA);
      assertThat(codeOf(() -> other.forget(xid(2)))).isEqualTo(XAException.XAER_NOTA);
      assertThat(listed(broker, "shop")).containsExactlyInAnyOrder(xid(1), xid(2));
      assertThat(receive(broker)).isEqualTo("order 2");
      login(broker.url(), "shop").getXAResource().commit(xid(1), false);
      receiveInAForeignBranch(broker);
      assertThat(receive(broker)).isEqualTo("order 1");
    }
  }

  private static void receiveInAForeignBranch(TestBroker broker) throws Exception {
    XAResource own = send(login(broker.url(), "shop"), 3, XAResource.TMNOFLAGS);
    XASession audit = login(broker.url(), "audit");
    audit.getXAResource().start(xid(3), XAResource.TMJOIN);
    assertThat(audit.createConsumer(WORK).receive(60_000)).isNotNull();
    assertThatThrownBy(() -> audit.getXAResource().end(xid(3), XAResource.TMSUCCESS))
        .isInstanceOf(XAException.class);
    own.rollback(xid(3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "failover:(%s)"})
  @Tag("versions")
  void narayanaCommitsBothLoginsOrNeither(String form) throws Exception {
    try (TestBroker broker = TestBroker.levee(directory).onActiveMq(jars("newest"));
        Narayana narayana = Narayana.builder(directory.resolve("log"), "logins").start()) {
      broker.with(OtherActiveMqTest::addLogins).start();
      String url = form.formatted(broker.url());

      assertThatThrownBy(() -> sendAsBoth(narayana, url, "joined"))
          .isInstanceOf(RollbackException.class);
      sendAsBoth(narayana, url + "?jms.rmIdFromConnectionId=true", "apart");

      assertThat(List.of(receive(broker), receive(broker))).containsExactly("apart", "apart");
      assertThat(listed(broker, "shop")).isEmpty();
    }
  }

  private static void sendAsBoth(Narayana narayana, String url, String text) throws Exception {
    var factory = new ActiveMQXAConnectionFactory(url);
    try (XAConnection shop = factory.createXAConnection("shop", "secret");
        XAConnection audit = factory.createXAConnection("audit", "secret")) {
      narayana.transact(() -> {
        for (XASession session : List.of(shop.createXASession(), audit.createXASession())) {
          narayana.transactionManager().getTransaction().enlistResource(session.getXAResource());
          session.createProducer(WORK).send(session.createTextMessage(text));
        }
      });
    }
  }

  @Test
  @Tag("versions")
  void anOperatorCanMoveMessagesAtTheLimitOfOpenTransactions() throws Exception {
    try (TestBroker broker = TestBroker.levee(directory).onActiveMq(jars("newest"))) {
      broker
          .with(service ->
              BrokerService.class.getMethod("setMaxOpenTransactions", int.class).invoke(service, 1))
          .start();
      Session plain = broker.connect("").createSession();
      plain.createProducer(new ActiveMQQueue("parked")).send(plain.createTextMessage("parked"));
      send(login(broker.url(), "shop"), 1, XAResource.TMNOFLAGS);
      assertThatThrownBy(
              () -> send(login(broker.url(), "shop"), 2, XAResource.TMNOFLAGS).prepare(xid(2)))
          .isInstanceOf(XAException.class);

      succeed("move", broker.directory(), "parked", "--to", "work", "--all", "--online", "--yes");

      assertThat(receive(broker)).isEqualTo("parked");
    }
  }

  private static void denyLoopback(TransportConnector connector) throws Exception {
    Object policy =
        Class.forName("org.apache.activemq.broker.RemoteAddressConnectorPolicy")
            .getConstructor()
            .newInstance();
    IntrospectionSupport.setProperty(policy, "enabled", true);
    IntrospectionSupport.setProperty(policy, "denyList", "127.0.0.0/8");
    TransportConnector.class
        .getMethod(
            "setTransportConnectorPolicy",
            Class.forName("org.apache.activemq.transport.TransportConnectorPolicy"))
        .invoke(connector, policy);
  }

  @Test
  @Tag("versions")
  void theNextLeaderKnowsTheOwnerAndAppliesItsAddressPolicy() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, "a", "b", "c")) {
      List<String> denying =
          cluster.nodes().stream().map(node -> "tcp://127.0.0.1:" + Ports.free()).toList();
      for (TestBroker node : cluster.nodes()) {
        String url = denying.get(cluster.nodes().indexOf(node));
        node.onActiveMq(jars("newest"))
            .with(OtherActiveMqTest::addLogins)
            .with(broker -> denyLoopback(broker.addConnector(url)));
      }
      TestBroker first = cluster.start().awaitLeader();
      send(login(first.url(), "shop"), 1, XAResource.TMNOFLAGS).prepare(xid(1));

      first.kill();
      TestBroker next = cluster.awaitLeader();

      assertThat(listed(next, "audit")).isEmpty();
      login(next.url(), "shop").getXAResource().commit(xid(1), false);
      assertThat(receive(next)).isEqualTo("order 1");
      assertThatThrownBy(() -> login(denying.get(cluster.nodes().indexOf(next)), "shop"))
          .isInstanceOf(JMSException.class)
          .hasMessageNotContaining("Connection refused");
    }
  }

  @Test
  void theWrongBuildNamesTheRightOneAndWritesNothing() throws Exception {
    try (TestBroker broker = TestBroker.levee(directory).onActiveMq(jars("5"))) {
      assertThatThrownBy(broker::start)
          .hasMessageContainingAll("The broker is ActiveMQ 5.19.", "-activemq5.zip");
      assertThat(broker.directory()).doesNotExist();
    }
  }
}
