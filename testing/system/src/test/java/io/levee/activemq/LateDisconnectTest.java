package io.levee.activemq;

import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static io.levee.Tasks.inBackground;
import static io.levee.activemq.FailoverCase.TOPIC;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.system.LoginBrokerService;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.util.DefaultIOExceptionHandler;
import org.apache.activemq.util.ServiceStopper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client sends requests after the store has failed, and before the broker has closed its
 * connectors.
 */
@Timeout(120)
final class LateDisconnectTest extends ReopeningCase {

  private volatile boolean mayDisconnect;

  LateDisconnectTest() {
    broker =
        new LoginBrokerService() {
          @Override
          public void stopAllConnectors(ServiceStopper stopper) {
            try {
              await()
                  .dontCatchUncaughtExceptions()
                  .until(() -> mayDisconnect || log.has("Suppressing reply to: TransactionInfo"));
            } finally {
              super.stopAllConnectors(stopper);
            }
          }
        };
    broker.setBrokerName("fault");
    broker.setUseJmx(false);
  }

  @AfterEach
  void allowDisconnect() {
    mayDisconnect = true;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactedSubscriberGetsItsMessageAgainOnlyOnce(boolean checkForDuplicates)
      throws Exception {
    disconnect();
    ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory();
    Session session =
        connect(factory, checkForDuplicates).createSession(Session.SESSION_TRANSACTED);
    receiveAndFailTheStore(session);

    assertThatThrownBy(session::commit)
        .isInstanceOf(TransactionRolledBackException.class)
        .hasMessageContaining("due to failover");

    assertSubscriberResumes(session);
  }

  @Test
  void aBranchIsRefusedOnlyAfterTheReconnect() throws Exception {
    disconnect();
    XASession session =
        ((XAConnection) connect(new ActiveMQXAConnectionFactory())).createXASession();
    XAResource resource = session.getXAResource();
    resource.start(xid(1), XAResource.TMNOFLAGS);
    sendResult(session, "rolled back");
    receiveAndFailTheStore(session);
    resource.end(xid(1), XAResource.TMSUCCESS);

    assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBCOMMFAIL);

    assertThat(log.has("Successfully stopped transports")).isTrue();
    assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
    disconnect();
    Session local = session(Session.SESSION_TRANSACTED);
    subscriber = local.createDurableSubscriber(TOPIC, "results");
    assertSubscriberResumes(local);
  }

  @Test
  void aVmClientGetsItsReplyBecauseItStaysConnected() throws Exception {
    disconnect();
    Connection connection =
        new ActiveMQConnectionFactory("vm://fault?create=false&jms.clientID=client-0")
            .createConnection();
    connections.add(connection);
    connection.start();
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    receiveAndFailTheStore(session);

    assertThatThrownBy(session::commit)
        .isInstanceOf(JMSException.class)
        .hasMessageContaining("Input/output error");

    assertSubscriberResumes(session);
  }

  @Test
  void aSendAfterAReconnectWaitsForTheStore() throws Exception {
    disconnect();
    Connection connection = connect(new ActiveMQConnectionFactory());
    List<JMSException> errors = new CopyOnWriteArrayList<>();
    connection.setExceptionListener(errors::add);
    Session session = connection.createSession();
    MessageProducer producer = session.createProducer(RESULTS);
    CountDownLatch reconnects = new CountDownLatch(2);
    ((ActiveMQConnection) connection)
        .addTransportListener(
            new DefaultTransportListener() {
              @Override
              public void transportResumed() {
                reconnects.countDown();
              }
            });
    failTheStoreAndDropClients();
    Future<Void> send = inBackground(() -> producer.send(session.createTextMessage("later")));
    reconnects.await();
    allowDisconnect();

    send.get();
    assertThat(errors).isEmpty();
    awaitReopened();
    assertThat(drain(broker, RESULTS)).containsExactly("earlier", "later");
    assertThat(drain(broker, FailoverCase.DEAD_LETTERS)).isEmpty();
  }

  @Test
  void aSendAfterAReconnectFailsIfTheBrokerIgnoresTheFailure() throws Exception {
    disconnect();
    ((DefaultIOExceptionHandler) broker.getIoExceptionHandler()).setIgnoreAllErrors(true);
    AdapterInternals.handle(adapter).gate().setReopens(false);
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    MessageProducer producer = session.createProducer(RESULTS);
    failTheStoreAndDropClients();

    assertThatThrownBy(() -> producer.send(session.createTextMessage("refused")))
        .isInstanceOf(JMSException.class);

    allowDisconnect();
    stop();
    start();
    producer.send(session.createTextMessage("later"));
    assertThat(drain(broker, RESULTS)).containsExactly("earlier", "later");
    assertThat(drain(broker, FailoverCase.DEAD_LETTERS)).isEmpty();
  }

  private void failTheStoreAndDropClients() throws Exception {
    failUnnoticed();
    for (TransportConnection client : broker.getTransportConnectors().get(0).getConnections()) {
      client.stop();
    }
  }

  private void receiveAndFailTheStore(Session session) throws Exception {
    subscriber = session.createDurableSubscriber(TOPIC, "results");
    receive(subscriber, 1);
    failUnnoticed();
  }

  private void assertSubscriberResumes(Session session) throws Exception {
    allowDisconnect();
    awaitReopened();
    inSession(plain -> sendResult(plain, "later"));
    for (String text : List.of("earlier", "later")) {
      assertThat(receive(subscriber, 1)).containsExactly(text);
      session.commit();
    }
    assertThat(drain(broker, RESULTS)).containsExactly("earlier", "later");
    assertThat(drain(broker, FailoverCase.DEAD_LETTERS)).isEmpty();
  }
}
