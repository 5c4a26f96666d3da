package io.levee.narayana;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.store.topic.Settlement;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

/** {@link Narayana#dataSource}. The manual's recipes add {@code JdbcTemplate} and Hibernate. */
final class DataSourceTest extends XaConsumerCase {

  private static final String INSERT = "insert into rows_ (n) values (1)";

  private final DataSource source = narayana.dataSource(database.source());

  @Test
  void connectionsOfAJobCommitAndRollBackWithIt() throws SQLException {
    start(
            THREE_ATTEMPTS,
            (job, tx) -> {
              insertThrough(source);
              insertThrough(source);
              return job.attempt() == 1 ? Settlement.RETRY : Settlement.ACKNOWLEDGE;
            })
        .drain();

    assertThat(attempts).containsExactly(1, 2);
    assertThat(database.rows()).isEqualTo(2);
  }

  @Test
  void outsideATransactionAConnectionIsOrdinary() throws SQLException {
    insertThrough(source);
    try (Connection local = source.getConnection()) {
      local.setAutoCommit(false);
      TestDatabase.execute(local, INSERT);
      local.commit();
      TestDatabase.execute(local, INSERT); // the close must not commit this
    }

    assertThat(database.rows()).isEqualTo(2);
    try (Connection next = source.getConnection()) {
      assertThat(next.getAutoCommit()).isTrue();
    }
  }

  @Test
  void aSchemaDoesNotReachTheNextBorrower() throws SQLException {
    try (Connection local = source.getConnection()) {
      local.setSchema("INFORMATION_SCHEMA");
    }

    insertThrough(source);

    assertThat(database.rows()).isOne();
  }

  @Test
  void anOrdinaryConnectionRefusesToWorkInATransaction() throws SQLException {
    try (Connection local = source.getConnection();
        PreparedStatement early = local.prepareStatement(INSERT)) {
      assertThatThrownBy(() -> narayana.transact(early::execute))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("opened outside the XA transaction");
      early.execute();
    }

    assertThat(database.rows()).isOne();
  }

  @Test
  void aTransactionThatHasTimedOutGetsNoConnection() throws Exception {
    TransactionManager manager = narayana.transactionManager();
    manager.setTransactionTimeout(1);
    manager.begin();
    try {
      await().pollInSameThread().until(() -> manager.getStatus() == Status.STATUS_ROLLEDBACK);

      assertThatThrownBy(source::getConnection)
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("timed out");
    } finally {
      manager.setTransactionTimeout(0);
      manager.rollback();
    }
  }

  @Test
  void misuseIsExplained() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> narayana.dataSource(new JdbcDataSource()))
        .withMessageContaining("Builder.database");
    assertThatThrownBy(() -> source.getConnection("other", "password"))
        .hasMessageContaining("Set them on the XADataSource");
  }

  private static void insertThrough(DataSource source) throws SQLException {
    try (Connection connection = source.getConnection()) {
      TestDatabase.execute(connection, INSERT);
    }
  }
}
