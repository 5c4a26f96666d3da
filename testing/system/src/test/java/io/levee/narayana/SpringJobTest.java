package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.jta.common.jtaPropertyManager;
import io.levee.store.topic.Settlement;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import jakarta.jms.XASession;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.TransactionId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Jobs of a program that wires Spring by hand. */
final class SpringJobTest extends XaConsumerCase {

  private static final String INSERT = "insert into rows_ (n) values (1)";

  private final JdbcTemplate jdbc = new JdbcTemplate(narayana.dataSource(database.source()));
  private final TransactionTemplate required =
      new TransactionTemplate(new JtaTransactionManager(narayana.transactionManager()));
  private final List<String> events = new CopyOnWriteArrayList<>();

  /** Spring closes a persistence context in {@code beforeCompletion}. */
  @Test
  void springCompletesOnceAtTheEndOfEachAttempt() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              required.executeWithoutResult(status -> listen("none"));
              required.executeWithoutResult(status -> events.add("second call"));
              writeBoth(tx);
              return job.attempt() == 1 ? Settlement.RETRY : Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(String.join(", ", events))
        .isEqualTo(
            "second call, beforeCompletion, rolled back,"
                + " second call, beforeCommit, beforeCompletion, afterCommit, committed");
    assertCommitted(1);
  }

  @Test
  void aCallbackThatFailsBeforeTheCommitIsNamedInTheDeadLetter() throws SQLException {
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              listen("beforeCommit");
              return writeBoth(tx);
            })
        .drain();

    assertThat(deadLetter().reason()).contains("failure in beforeCommit");
  }

  @Test
  void aCallbackThatFailsAfterTheCommitDoesNotFailTheJob() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              listen("afterCommit");
              return writeBoth(tx);
            })
        .drain();

    assertCommitted(1);
    assertThat(failures).isEmpty();
    assertThatThrownBy(() -> narayana.transact(() -> listen("afterCommit")))
        .hasMessage("failure in afterCommit");
  }

  @Nested
  final class Jms {
    private final BrokerService broker = new BrokerService();
    private final AtomicBoolean failNextCommit = new AtomicBoolean();
    private final JmsTemplate jms = new JmsTemplate();

    @BeforeEach
    void startBroker() throws Exception {
      broker.setBrokerName("spring-job");
      broker.setPersistent(false);
      broker.setUseJmx(false);
      broker.setPlugins(
          new BrokerPlugin[] {
            new BrokerPluginSupport() {
              @Override
              public void commitTransaction(
                  ConnectionContext context, TransactionId id, boolean onePhase) throws Exception {
                if (failNextCommit.getAndSet(false)) {
                  throw new JMSException("the commit fails");
                }
                super.commitTransaction(context, id, onePhase);
              }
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

      assertThatThrownBy(
              () ->
                  narayana.transact(
                      () -> {
                        insert();
                        sendFrom("flush");
                      }))
          .isInstanceOf(RollbackException.class);
      assertThat(database.rows()).isZero();
    }

    @Test
    void aSendDoesNotFlushOtherResources() throws Exception {
      start(
              ONE_ATTEMPT,
              (job, tx) -> {
                TransactionSynchronizationManager.registerSynchronization(
                    new TransactionSynchronization() {
                      @Override
                      public void flush() {
                        throw new IllegalStateException("not joined");
                      }
                    });
                mail("booked");
                return writeBoth(tx);
              })
          .drain();

      assertCommitted(1);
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
    void aFailedTransactionalMethodSendsNothingButALaterReplyCommits() throws Exception {
      start(
              ONE_ATTEMPT,
              (job, tx) -> {
                required.executeWithoutResult(
                    status -> {
                      mail("booked");
                      status.setRollbackOnly();
                    });
                mail("refused");
                throw new IllegalStateException("cannot book");
              })
          .drain();

      assertSent("refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"second failure", "timeout", "ordered listener"})
    void failedWorkSendsNothing(String cause) throws Exception {
      assertThatThrownBy(() -> narayana.transact(() -> sendAndFail(cause)))
          .isInstanceOf(Exception.class);

      narayana.transact(() -> mail("later"));
      assertSent("later");
    }

    private void sendAndFail(String cause) throws Exception {
      mail("booked");
      switch (cause) {
        case "timeout" -> narayana.transactionManager().getTransaction().rollback();
        case "second failure" -> {
          narayana.transactionManager().setRollbackOnly();
          mail("booked again");
          narayana.transactionManager().setRollbackOnly();
        }
        default ->
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public int getOrder() {
                    return 1;
                  }

                  @Override
                  public void beforeCommit(boolean readOnly) {
                    throw new IllegalStateException(cause);
                  }
                });
      }
    }

    @Test
    void anXaSessionStaysInTheTransaction() throws Exception {
      jms.setConnectionFactory(new ActiveMQXAConnectionFactory(broker.getVmConnectorURI()));
      start(
              THREE_ATTEMPTS,
              (job, tx) -> {
                XASession session = jms.execute(bound -> (XASession) bound);
                narayana
                    .transactionManager()
                    .getTransaction()
                    .enlistResource(session.getXAResource());
                mail("attempt " + job.attempt());
                return job.attempt() == 1 ? Settlement.RETRY : writeBoth(tx);
              })
          .drain();

      assertSent("attempt 2");
      assertCommitted(1);
    }

    /** JPA flushes in a JTA synchronization. */
    private void sendFrom(String sender) {
      switch (sender) {
        case "listener" ->
            TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                  @Override
                  public void beforeCommit(boolean readOnly) {
                    mail(sender);
                  }
                });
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

    private void assertSent(String text) throws Exception {
      assertThat(broker.getDestination(new ActiveMQQueue("mails")).browse())
          .extracting(message -> ((TextMessage) message).getText())
          .containsExactly(text);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jdbcTemplateFollowsASuspensionThroughJta(boolean staticManager) throws SQLException {
    TransactionManager manager =
        staticManager
            ? com.arjuna.ats.jta.TransactionManager.transactionManager()
            : narayana.transactionManager();
    start(
            ONE_ATTEMPT,
            (job, tx) -> {
              jdbc.update(INSERT);
              Transaction outer = manager.suspend();
              jdbc.update(INSERT);
              narayana.transact(() -> jdbc.update(INSERT));
              manager.resume(outer);
              jdbc.update(INSERT);
              return Settlement.REJECT;
            })
        .drain();

    assertThat(failures).isEmpty();
    assertThat(database.rows()).isEqualTo(2);
  }

  @Test
  void anotherManagerKeepsItsOwnTransactions() throws Exception {
    var other = new DriverManagerDataSource("jdbc:h2:" + directory.resolve("other"));
    JdbcTemplate plain = new JdbcTemplate(other);
    plain.execute("create table rows_ (n int)");
    var local = new TransactionTemplate(new DataSourceTransactionManager(other));

    assertThatThrownBy(
            () ->
                narayana.transact(
                    () -> {
                      plain.update(INSERT);
                      local.executeWithoutResult(status -> plain.update(INSERT));
                      jdbc.update(INSERT);
                      narayana.transact(() -> {});
                    }))
        .isInstanceOf(NotSupportedException.class);

    assertThat(plain.queryForList("select n from rows_")).hasSize(2);
    assertThat(database.rows()).isZero();
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
  }

  private void listen(String failing) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            at("beforeCommit");
          }

          @Override
          public void beforeCompletion() {
            at("beforeCompletion");
          }

          @Override
          public void afterCommit() {
            at("afterCommit");
          }

          @Override
          public void afterCompletion(int status) {
            at(status == STATUS_ROLLED_BACK ? "rolled back" : "committed");
          }

          private void at(String event) {
            events.add(event);
            if (event.equals(failing)) {
              throw new IllegalStateException("failure in " + event);
            }
          }
        });
  }
}
