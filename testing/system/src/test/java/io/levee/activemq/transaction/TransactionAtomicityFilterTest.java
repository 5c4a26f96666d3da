package io.levee.activemq.transaction;

import static io.levee.Branches.xid;
import static io.levee.Jms.nextText;
import static io.levee.Jms.started;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.StartedAdapter;
import io.levee.activemq.XaBrokerCase;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.state.ProducerState;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFilter;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;

/**
 * What becomes of a transaction when its client loses the connection between its acknowledgements
 * and its end, and connects again; and when the store refuses a part of it.
 */
final class TransactionAtomicityFilterTest extends XaBrokerCase {

  /** A client's transport that loses its connection once, when it is about to end a transaction. */
  private static final class CutBeforeEnd extends TransportFilter {

    private final byte end;
    private boolean done;

    /** The client looks for a lost connection for the last time before it comes here. */
    CutBeforeEnd(Transport next, byte end) {
      super(next);
      this.end = end;
    }

    @Override
    public Object request(Object command) throws IOException {
      if (!done && command instanceof TransactionInfo info && info.getType() == end) {
        done = true;
        cut();
      }
      return super.request(command);
    }

    private void cut() throws IOException {
      try {
        narrow(FailoverTransport.class).handleTransportFailure(new IOException("cut by the test"));
      } catch (InterruptedException e) {
        throw new InterruptedIOException(e.getMessage());
      }
    }
  }

  private Connection cutBeforeCommit() throws Exception {
    return new ActiveMQConnectionFactory(failover()) {
      @Override
      protected Transport createTransport() throws JMSException {
        return new CutBeforeEnd(super.createTransport(), TransactionInfo.COMMIT_ONE_PHASE);
      }
    }.createConnection();
  }

  private XAConnection cutBeforePrepare() throws Exception {
    return new ActiveMQXAConnectionFactory(failover()) {
      @Override
      protected Transport createTransport() throws JMSException {
        return new CutBeforeEnd(super.createTransport(), TransactionInfo.PREPARE);
      }
    }.createXAConnection();
  }

  private String failover() throws Exception {
    return "failover:(" + uri() + ")?initialReconnectDelay=10";
  }

  @Test
  void aCommitWhoseAcknowledgementsWereLostIsRefusedAndItsMessagesComeAgain() throws Exception {
    put("first");
    try (Connection client = started(cutBeforeCommit());
        Session transacted = client.createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(transacted.createQueue(QUEUE))) {
      assertThat(nextText(consumer)).isEqualTo("first");
      assertThatThrownBy(transacted::commit)
          .isInstanceOf(TransactionRolledBackException.class)
          .hasMessageContaining("lost with the connection");
      assertThat(nextText(consumer)).isEqualTo("first");
      transacted.commit();
    }
    assertThat(drain()).isEmpty();
  }

  @Test
  void aPrepareWhoseAcknowledgementsWereLostIsRefusedAndItsMessagesComeAgain() throws Exception {
    put("first");
    try (XAConnection client = cutBeforePrepare();
        XASession cut = client.createXASession()) {
      client.start();
      cut.getXAResource().start(xid(1), XAResource.TMNOFLAGS);
      try (MessageConsumer consumer = cut.createConsumer(cut.createQueue(QUEUE))) {
        assertThat(nextText(consumer)).isEqualTo("first");
        cut.getXAResource().end(xid(1), XAResource.TMSUCCESS);
        assertThat(codeOf(() -> cut.getXAResource().prepare(xid(1))))
            .isEqualTo(XAException.XA_RBCOMMFAIL);
      }
      assertThat(prepareNothing(cut.getXAResource())).isEqualTo(XAResource.XA_RDONLY);
    }
    assertThat(recovered()).isEmpty();
    assertThat(drain()).containsExactly("first");
  }

  private static int prepareNothing(XAResource resource) throws XAException {
    resource.start(xid(2), XAResource.TMNOFLAGS);
    resource.end(xid(2), XAResource.TMSUCCESS);
    return resource.prepare(xid(2));
  }

  @Test
  void whatATransactionSentIsCommittedOverTheNewConnection() throws Exception {
    try (Connection client = started(cutBeforeCommit());
        Session transacted = client.createSession(true, Session.SESSION_TRANSACTED)) {
      send(transacted, "first");
      transacted.commit();
    }
    assertThat(drain()).containsExactly("first");
  }

  @Test
  void aTransactionOfWhichTheStoreRefusedAPartIsNotCommitted() throws Exception {
    put("first");
    restart(String.valueOf(2 * directory.toFile().getUsableSpace()));
    Broker inside = broker.getBroker();
    ConnectionContext context = broker.getAdminConnectionContext();
    context.setTransactions(new ConcurrentHashMap<>());
    LocalTransactionId transaction = StartedAdapter.transaction(1);
    inside.beginTransaction(context, transaction);
    assertThatThrownBy(() -> inside.send(exchange(context), large(transaction)))
        .isInstanceOf(ResourceAllocationException.class)
        .hasMessageContaining("DISK_RESERVE");
    assertThatThrownBy(() -> inside.commitTransaction(context, transaction, true))
        .isInstanceOf(TransactionRolledBackException.class)
        .hasMessageContaining("DISK_RESERVE");
  }

  /** Nobody waits for the answer to what is sent in a transaction. */
  @Test
  void aDistributedTransactionOfWhichTheBrokerRefusedAPartIsNotCommitted() throws Exception {
    put("first");
    MemoryUsage memory = broker.getSystemUsage().getMemoryUsage();
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    resource.start(xid(1), XAResource.TMNOFLAGS);
    try (MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE))) {
      assertThat(nextText(consumer)).isEqualTo("first");
      memory.increaseUsage(memory.getLimit());
      send(session, "refused");
      resource.end(xid(1), XAResource.TMSUCCESS);
      assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBROLLBACK);
      memory.decreaseUsage(memory.getLimit());
    }
    assertThat(drain()).containsExactly("first");
  }

  private static ProducerBrokerExchange exchange(ConnectionContext context) {
    ProducerBrokerExchange exchange = new ProducerBrokerExchange();
    exchange.setConnectionContext(context);
    exchange.setProducerState(new ProducerState(new ProducerInfo()));
    return exchange;
  }

  /** So large that its body is stored before the commit. */
  private static Message large(TransactionId transaction) throws Exception {
    ActiveMQTextMessage large = StartedAdapter.message(new ActiveMQQueue(QUEUE), 1);
    large.setText("x".repeat(1 << 21));
    large.setTransactionId(transaction);
    large.setResponseRequired(false);
    return large;
  }
}
