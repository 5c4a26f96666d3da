package io.levee.narayana;

import static io.levee.system.Setups.addPlugin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.store.topic.Settlement;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.TransactionId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** By default, a locally transacted {@code JmsTemplate} is independent of a hand-wired job. */
final class LocalJmsJobTest extends XaConsumerCase {

  private final TransactionTemplate required =
      new TransactionTemplate(new JtaTransactionManager(narayana.transactionManager()));
  private final BrokerService broker = new BrokerService();
  private final AtomicBoolean failNextCommit = new AtomicBoolean();
  private final JmsTemplate jms = new JmsTemplate();

  @BeforeAll
  static void useTheDefault() throws Exception {
    narayana.close();
    narayana = builder().start();
  }

  @BeforeEach
  void startBroker() throws Exception {
    broker.setBrokerName("spring-job");
    broker.setPersistent(false);
    broker.setUseJmx(false);
    addPlugin(
        broker,
        new BrokerPluginSupport() {
          @Override
          public void commitTransaction(
              ConnectionContext context, TransactionId id, boolean onePhase) throws Exception {
            if (failNextCommit.getAndSet(false)) {
              throw new JMSException("the commit fails");
            }
            super.commitTransaction(context, id, onePhase);
          }
        });
    broker.start();
    jms.setConnectionFactory(new ActiveMQConnectionFactory(broker.getVmConnectorURI()));
    jms.setSessionTransacted(true);
  }

  @AfterEach
  void stopBroker() throws Exception {
    broker.stop();
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"handler", "listener", "flush"})
  void aJobIsRepeatedIfItsLocalCommitFails(String sender) throws Exception {
    failNextCommit.set(true);
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              sendFrom(sender);
              return writeBoth(tx);
            })
        .drain();

    assertSent(sender);
    assertThat(attempts).containsExactly(1, 2);
    assertCommitted(1);
  }

  @Test
  void transactRollsBackIfItsLocalCommitFails() throws Exception {
    failNextCommit.set(true);

    assertThatThrownBy(() ->
            narayana.transact(() -> {
              insert();
              sendFrom("flush");
            }))
        .isInstanceOf(RollbackException.class);
    assertThat(database.rows()).isZero();
  }

  @Test
  void aJobIsRejectedOnlyAfterItsReplyHasCommitted() throws Exception {
    failNextCommit.set(true);
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              mail("refused");
              return Settlement.REJECT;
            })
        .drain();

    assertSent("refused");
    assertThat(attempts).containsExactly(1, 2);
  }

  @Test
  void aJobCanWaitForWhatItHasSent() throws Exception {
    jms.setReceiveTimeout(60_000);
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              mail("request");
              assertThat(jms.receiveAndConvert("mails")).isEqualTo("request");
              return writeBoth(tx);
            })
        .drain();

    assertCommitted(1);
  }

  @Test
  void aFailedTransactionalMethodDiscardsOnlyItsOwnSends() throws Exception {
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              mail("received");
              required.executeWithoutResult(status -> mail("checked"));
              required.executeWithoutResult(status -> {
                mail("booked");
                status.setRollbackOnly();
              });
              mail("refused");
              return Settlement.REJECT;
            })
        .drain();

    assertSent("received", "checked", "refused");
  }

  /** JPA flushes in a JTA synchronization. */
  private void sendFrom(String sender) {
    switch (sender) {
      case "listener" ->
          required.executeWithoutResult(status ->
              TransactionSynchronizationManager.registerSynchronization(
                  new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                      mail(sender);
                    }
                  }));
      case "flush" ->
          jtaPropertyManager
              .getJTAEnvironmentBean()
              .getTransactionSynchronizationRegistry()
              .registerInterposedSynchronization(
                  new Synchronization() {
                    @Override
                    public void beforeCompletion() {
                      mail(sender);
                    }

                    @Override
                    public void afterCompletion(int status) {}
                  });
      default -> mail(sender);
    }
  }

  private void mail(String text) {
    jms.convertAndSend("mails", text);
  }

  private void assertSent(String... texts) throws Exception {
    assertThat(broker.getDestination(new ActiveMQQueue("mails")).browse())
        .extracting(message -> ((TextMessage) message).getText())
        .containsExactly(texts);
  }
}
