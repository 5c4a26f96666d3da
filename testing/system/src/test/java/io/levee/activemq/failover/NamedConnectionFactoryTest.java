package io.levee.activemq.failover;

import static io.levee.Branches.inBranch;
import static io.levee.Branches.xid;
import static io.levee.Jms.receive;
import static io.levee.Jms.send;
import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.task;
import static io.levee.Tasks.until;
import static io.levee.activemq.XaBrokerCase.codeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.FailoverCase;
import io.levee.dtx.narayana.NamedConnectionFactory;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.Narayana;
import io.levee.system.TestBroker.Store;
import jakarta.jms.IllegalStateException;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XAJMSContext;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XASession;
import jakarta.transaction.Status;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.MessageTransformerSupport;
import org.apache.activemq.TransactionContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client's side of the rules, which {@code levee-dtx} provides. */
final class NamedConnectionFactoryTest extends FailoverCase {

  private ActiveMQXAConnectionFactory activeMq;
  private XAConnection connection;
  private XASession session;
  private XAResource resource;

  @BeforeEach
  void startBroker() throws Exception {
    start(Store.LEVEE);
    activeMq = new ActiveMQXAConnectionFactory(url());
  }

  @AfterEach
  void close() throws JMSException {
    if (connection != null) {
      connection.close();
    }
  }

  private void open() throws JMSException {
    connection = new NamedConnectionFactory("broker", activeMq).createXAConnection();
    connection.start();
    session = connection.createXASession();
    resource = session.getXAResource();
  }

  @Test
  void aSessionHasOneNamedResource() throws Exception {
    open();
    assertThat(((NamedResource) resource).getJndiName()).isEqualTo("broker");
    assertThat(session.getXAResource()).isSameAs(resource);
    assertThat(resource.isSameRM(connection.createXASession().getXAResource())).isTrue();
    assertThat(session.getSession()).isEqualTo(session);
    assertThat(((XASession) connection.createSession(true, 0)).getXAResource())
        .isInstanceOf(NamedResource.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new NamedConnectionFactory(" ", activeMq));
  }

  /** The broker cannot tell this branch from a suspended one, and would store the message. */
  @Test
  void noProducerSendsBetweenTheEndAndTheOutcomeOfABranch() throws Exception {
    open();
    MessageProducer producer = session.getSession().createProducer(B);
    var sender = ((XAQueueSession) session).getQueueSession().createSender(B);
    Message message = session.createMessage();
    resource.start(xid(1), XAResource.TMNOFLAGS);
    resource.end(xid(1), XAResource.TMFAIL);
    assertThatThrownBy(() -> producer.send(message))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("not enlisted");
    assertThatThrownBy(() -> sender.send(message)).isInstanceOf(IllegalStateException.class);
    resource.rollback(xid(1));

    inBranch(resource, xid(2), () -> producer.send(message));
    resource.commit(xid(2), true);
    assertThat(stored(B)).isEqualTo(1);
  }

  @Test
  void aContextSendsOnlyInABranch() throws Exception {
    try (XAJMSContext context = new NamedConnectionFactory("broker", activeMq).createXAContext()) {
      context.setClientID("context");
      resource = context.getXAResource();
      resource.start(xid(1), XAResource.TMNOFLAGS);
      JMSProducer producer = context.getContext().createProducer().setPriority(5);
      producer.send(B, "in time");
      resource.end(xid(1), XAResource.TMSUCCESS);
      assertThatThrownBy(() -> producer.send(B, "too late"))
          .isInstanceOf(IllegalStateRuntimeException.class);
      resource.commit(xid(1), true);
    }
    assertThat(stored(B)).isEqualTo(1);
  }

  /** Starts branch 1, and a send that stops before ActiveMQ's client reads the branch's id. */
  private Future<Void> holdASendUntil(CompletableFuture<Void> goOn) throws Exception {
    CompletableFuture<Void> sending = new CompletableFuture<>();
    activeMq.setTransformer(
        new MessageTransformerSupport() {
          @Override
          public Message producerTransform(Session from, MessageProducer by, Message message) {
            sending.complete(null);
            goOn.join();
            return message;
          }

          @Override
          public Message consumerTransform(Session from, MessageConsumer by, Message message) {
            return message;
          }
        });
    open();
    resource.start(xid(1), XAResource.TMNOFLAGS);
    Future<Void> work = inBackground(() -> send(session, B, "at the timeout"));
    sending.join();
    return work;
  }

  @Test
  void aTimeoutWaitsForASendThatHasPassedTheCheck() throws Exception {
    CompletableFuture<Void> goOn = new CompletableFuture<>();
    Future<Void> work = holdASendUntil(goOn);
    FutureTask<Void> timeout = task(() -> resource.end(xid(1), XAResource.TMFAIL));
    Thread reaper = new Thread(timeout);
    reaper.start();
    while (!timeout.isDone() && !isWaitingForTheSend(reaper)) {
      Thread.onSpinWait();
    }
    goOn.complete(null);
    work.get();
    timeout.get();
    resource.rollback(xid(1));
    assertThat(stored(B)).isZero();
  }

  private static boolean isWaitingForTheSend(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("awaitSends"));
  }

  @Test
  void aSendThatStaysBlockedDoesNotKeepATimeoutFromRollingBack() throws Exception {
    CompletableFuture<Void> goOn = new CompletableFuture<>();
    Future<Void> work = holdASendUntil(goOn);
    resource.end(xid(1), XAResource.TMFAIL);
    resource.rollback(xid(1));
    goOn.complete(null);
    assertThatThrownBy(work::get).hasCauseInstanceOf(JMSException.class);
    assertThat(stored(B)).isZero();
  }

  @Test
  void aSessionWithAnAcknowledgementModeSendsAtAnyTimeButAfterATimeout(@TempDir Path log)
      throws Exception {
    activeMq.setXaAckMode(Session.AUTO_ACKNOWLEDGE);
    open();
    send(session, B, "before");
    // Narayana reads some settings once per JVM, so all tests must start it in the same way.
    try (Narayana runtime = Narayana.builder(log, "named").start()) {
      TransactionManager narayana = runtime.transactionManager();
      narayana.setTransactionTimeout(1);
      narayana.begin();
      narayana.setTransactionTimeout(0); // it is kept per thread
      narayana.getTransaction().enlistResource(resource);
      until(hasRolledBack(narayana.getTransaction()));
      assertThatThrownBy(() -> send(session, B, "too late")).hasMessageContaining("not enlisted");
      narayana.rollback();
    }
    send(session, B, "an error report");
    assertThat(stored(B)).isEqualTo(2);
  }

  private static Callable<Boolean> hasRolledBack(Transaction transaction) {
    return () -> transaction.getStatus() == Status.STATUS_ROLLEDBACK;
  }

  @Test
  void aBranchThatTheClientFailsByItselfIsRolledBack() throws Exception {
    open();
    put(A, "order");
    resource.start(xid(1), XAResource.TMNOFLAGS);
    try (MessageConsumer orders = session.createConsumer(A)) {
      receive(orders, 1);
    }
    resource.end(xid(1), XAResource.TMSUCCESS);
    // As a failover does while the end is on its way.
    ((TransactionContext) ((NamedResource) resource).getResource()).setRollbackOnly(true);
    assertThat(codeOf(() -> resource.prepare(xid(1)))).isEqualTo(XAException.XA_RBINTEGRITY);

    MessageConsumer other = connect().createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(A);
    assertThat(receive(other, 1)).containsExactly("order");
  }
}
