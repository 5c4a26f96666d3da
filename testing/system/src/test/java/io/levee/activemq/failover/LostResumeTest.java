package io.levee.activemq.failover;

import static io.levee.Branches.xid;
import static io.levee.Jms.send;
import static io.levee.Tasks.until;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static javax.transaction.xa.XAException.XA_RBCOMMFAIL;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FailoverCase;
import io.levee.dtx.narayana.NamedConnectionFactory;
import io.levee.system.TestBroker.Store;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.MutableBrokerFilter;
import org.apache.activemq.broker.TransportConnection;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client replays a branch from its last start, although no broker has seen that start. */
final class LostResumeTest extends FailoverCase {

  @BeforeEach
  void startBroker() throws Exception {
    start(Store.LEVEE);
  }

  private void ignoreTheClient() {
    ignore(broker.getTransportConnectors().get(0).getConnections().get(0));
  }

  private static void ignore(TransportConnection connection) {
    connection.getTransport().setTransportListener(new DefaultTransportListener());
  }

  private XaClient loseAResume() throws Exception {
    XaClient client = new XaClient(this, url());
    client.sendAndEnd(1, "first half");
    ignoreTheClient();
    client.resource.start(xid(1), XAResource.TMRESUME);
    client.send("second half");
    return client;
  }

  private void assertRollsBackAndGoesOn(XaClient client) throws Exception {
    assertThat(client.failureOfPrepare(1)).isEqualTo(XA_RBCOMMFAIL);
    assertThat(stored(B)).isZero();
    client.sendAndEnd(2, "retry");
    client.prepareAndCommit(2);
    assertThat(stored(B)).isOne();
  }

  @Test
  void aBrokerThatSawTheFirstPartRollsBack() throws Exception {
    XaClient client = loseAResume();
    reconnect(client.connection);
    client.end(1);
    reconnect(client.connection);
    assertRollsBackAndGoesOn(client);
  }

  @Test
  void aBrokerRemembersTheFirstPartOverAConnectionThatDropsDuringItsReplay() throws Exception {
    XaClient client = loseAResume();
    CompletableFuture<Void> ignored = new CompletableFuture<>();
    var chain = (MutableBrokerFilter) broker.getBroker().getAdaptor(MutableBrokerFilter.class);
    chain.setNext(
        new BrokerFilter(chain.getNext()) {
          @Override
          public void addSession(ConnectionContext context, SessionInfo info) throws Exception {
            super.addSession(context, info);
            if (!ignored.isDone()) {
              ignore((TransportConnection) context.getConnection());
              ignored.complete(null);
            }
          }
        });
    FailoverTransport transport =
        ((ActiveMQConnection) client.connection).getTransport().narrow(FailoverTransport.class);
    transport.handleTransportFailure(new IOException("cut by the test"));
    ignored.join();
    until(transport::isConnected);

    reconnect(client.connection);
    client.end(1);
    assertRollsBackAndGoesOn(client);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false"})
  void afterARestartTheWrapperRollsBack(boolean secondSession, boolean onePhase) throws Exception {
    try (XAConnection connection = wrapped()) {
      XASession first = connection.createXASession();
      XASession second = secondSession ? connection.createXASession() : first;
      XAResource resource = first.getXAResource();
      var producer = second.createProducer(B);
      int again = secondSession ? XAResource.TMJOIN : XAResource.TMRESUME;
      work(first, 1, XAResource.TMNOFLAGS);
      ignoreTheClient();
      second.getXAResource().start(xid(1), again);
      producer.send(second.createTextMessage("second half"));
      start(Store.LEVEE);
      second.getXAResource().end(xid(1), XAResource.TMSUCCESS);

      assertThat(codeOf(() -> commit(resource, 1, onePhase))).isEqualTo(XA_RBCOMMFAIL);
      assertThat(stored(B)).isZero();

      work(first, 2, XAResource.TMNOFLAGS);
      work(second, 2, again);
      commit(resource, 2, onePhase);
      assertThat(stored(B)).isEqualTo(2);
    }
  }

  @Test
  void theWrapperCommitsABranchThatFailedOverBeforeItsResume() throws Exception {
    try (XAConnection connection = wrapped()) {
      XASession session = connection.createXASession();
      var producer = session.createProducer(B);
      XAResource resource = session.getXAResource();
      work(session, 1, XAResource.TMNOFLAGS);
      work(session, 1, XAResource.TMRESUME);
      commit(resource, 1, true);

      resource.start(xid(2), XAResource.TMNOFLAGS);
      producer.send(session.createTextMessage("first half"));
      resource.end(xid(2), XAResource.TMSUSPEND);
      start(Store.LEVEE);
      roundTrip(connection);
      work(session, 2, XAResource.TMRESUME);
      commit(resource, 2, false);
      assertThat(stored(B)).isEqualTo(4);
    }
  }

  private XAConnection wrapped() throws Exception {
    return new NamedConnectionFactory("broker", new ActiveMQXAConnectionFactory(url()))
        .createXAConnection();
  }

  private static void work(XASession session, int branch, int flags) throws Exception {
    session.getXAResource().start(xid(branch), flags);
    send(session, B, "half");
    session.getXAResource().end(xid(branch), XAResource.TMSUCCESS);
  }

  private static void commit(XAResource resource, int branch, boolean onePhase) throws XAException {
    if (!onePhase) {
      resource.prepare(xid(branch));
    }
    resource.commit(xid(branch), onePhase);
  }
}
