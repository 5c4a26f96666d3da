package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.topic.Settlement;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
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

    assertThatThrownBy(() ->
            narayana.transact(() -> {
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
