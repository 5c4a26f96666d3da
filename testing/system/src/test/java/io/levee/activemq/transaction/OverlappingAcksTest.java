package io.levee.activemq.transaction;

import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FailoverCase;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Destination;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One XA session receives in a second branch while its first is prepared. */
final class OverlappingAcksTest extends FailoverCase {

  private XASession session;

  private void startWithXaClient(Store store) throws Exception {
    start(store);
    session = ((XAConnection) connect(new ActiveMQXAConnectionFactory(url()))).createXASession();
  }

  /** Branch n receives message n. */
  private XAResource prepareThree(MessageConsumer consumer, Destination source) throws Exception {
    XAResource resource = session.getXAResource();
    for (int n = 1; n <= 3; n++) {
      put(source, "m" + n);
      resource.start(xid(n), XAResource.TMNOFLAGS);
      assertThat(receive(consumer, 1)).containsExactly("m" + n);
      resource.end(xid(n), XAResource.TMSUCCESS);
      assertThat(resource.prepare(xid(n))).isEqualTo(XAResource.XA_OK);
    }
    resource.commit(xid(3), false);
    resource.commit(xid(2), false);
    return resource;
  }

  @ParameterizedTest
  @EnumSource(Store.class)
  void allBranchesCommit(Store store) throws Exception {
    startWithXaClient(store);
    prepareThree(session.createConsumer(A), A).commit(xid(1), false);
    assertThat(stored(A)).isZero();
  }

  @Test
  void aRollbackReturnsOnlyItsOwnMessageToTheQueue() throws Exception {
    startWithXaClient(Store.LEVEE);
    try (MessageConsumer consumer = session.createConsumer(A)) {
      prepareThree(consumer, A).rollback(xid(1));
    }
    assertThat(stored(A)).isEqualTo(1);
    assertThat(receive(connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A), 1))
        .containsExactly("m1");
  }

  @Test
  void aRollbackReturnsOnlyItsOwnMessageToTheSubscription() throws Exception {
    startWithXaClient(Store.LEVEE);
    prepareThree(session.createDurableSubscriber(TOPIC, "durable"), TOPIC).rollback(xid(1));
    TopicMessageStore topic = (TopicMessageStore) broker.getDestination(TOPIC).getMessageStore();
    assertThat(topic.getMessageCount("client-1", "durable")).isEqualTo(1);
  }
}
