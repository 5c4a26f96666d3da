package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Branches;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.Test;

/** InstalledBrokerTest has the version and a killed broker, which need jars and a process. */
final class StartLineTest extends FaultCase {

  @Test
  void aNewStoreHasNoLastStop() throws Exception {
    start();

    assertThat(log.has("messages: 0, in-doubt XA branches: 0, last stop: none (new store)"))
        .isTrue();
  }

  @Test
  void theLastStopIsUnknownIfTheStartHasRewrittenTheStore() throws Exception {
    start();
    stop();
    broker.setDeleteAllMessagesOnStartup(true);

    start();

    assertThat(log.has("last stop: unknown")).isTrue();
  }

  @Test
  void itCountsTheMessagesAndBranchesOfAClosedStore() throws Exception {
    start();
    send("one", "two", "three");
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(address()).createXAConnection()) {
      XASession session = connection.createXASession();
      Xid xid = Branches.xid(1);
      session.getXAResource().start(xid, XAResource.TMNOFLAGS);
      session.createProducer(QUEUE).send(session.createTextMessage("in doubt"));
      session.getXAResource().end(xid, XAResource.TMSUCCESS);
      session.getXAResource().prepare(xid);
    }
    stop();

    start();

    assertThat(log.has("DB, messages: 3, in-doubt XA branches: 1, last stop: clean")).isTrue();
  }
}
