package io.levee.narayana.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.internal.jta.transaction.arjunacore.BaseTransaction;
import io.levee.narayana.Narayana;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.PersistenceUnitTransactionType;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** When a transaction reserves a connection at its begin. */
@Tag("slow")
final class HandWiredReservationTest {

  private final JdbcDataSource entities = new JdbcDataSource();
  private final JdbcDataSource plain = new JdbcDataSource();
  @TempDir Path directory;
  private Narayana narayana;

  @AfterEach
  void close() throws Exception {
    narayana.transactionManager().setTransactionTimeout(0);
    narayana.close();
  }

  @Test
  void onlyHibernatesDatabaseIsReserved() throws Exception {
    narayana = builder().start();
    narayana.transact(() -> borrowOnAnotherThread(entities).close());

    startHibernate();

    Connection held = borrowOnAnotherThread(plain);
    narayana.transact(() -> narayana.connection(entities));
    held.close();
    assertThatThrownBy(() -> narayana.transact(() -> borrowOnAnotherThread(entities).close()))
        .hasMessageContaining("reserveAtBegin(database, false)");
  }

  @Test
  void theSettingOverridesTheDefault() throws Exception {
    narayana = builder().reserveAtBegin(entities, false).reserveAtBegin(plain, true).start();
    startHibernate();

    narayana.transact(() -> {
      borrowOnAnotherThread(entities).close();
      assertThat(narayana.poolStatus(plain).active()).isOne();
    });
  }

  @Test
  void aFailedBeginResetsOnlySpringsTimeout() throws Exception {
    narayana = builder().reserveAtBegin(entities, true).reserveAtBegin(plain, true).start();
    BaseTransaction manager = (BaseTransaction) narayana.transactionManager();
    var timed = new TransactionTemplate(new JtaTransactionManager(narayana.transactionManager()));
    timed.setTimeout(1);
    Connection held = borrowOnAnotherThread(plain);

    assertThatThrownBy(() -> timed.executeWithoutResult(status -> {}))
        .hasStackTraceContaining("limit is 3");
    assertThat(manager.getTimeout()).isZero();

    manager.setTransactionTimeout(600);
    assertThatThrownBy(() -> narayana.transact(() -> {})).hasStackTraceContaining("limit is 3");
    assertThat(manager.getTimeout()).isEqualTo(600);
    held.close();
  }

  private Narayana.Builder builder() {
    entities.setURL("jdbc:h2:mem:");
    plain.setURL("jdbc:h2:mem:");
    return Narayana.builder(directory, "hand-wired")
        .database("entities", entities, 3, Duration.ZERO)
        .database("plain", plain, 3, Duration.ZERO);
  }

  private void startHibernate() {
    new PersistenceConfiguration("hand-wired")
        .transactionType(PersistenceUnitTransactionType.JTA)
        .property("jakarta.persistence.jtaDataSource", narayana.dataSource(entities))
        .property("hibernate.transaction.jta.platform", "Narayana")
        .createEntityManagerFactory()
        .close();
  }

  private Connection borrowOnAnotherThread(JdbcDataSource database) throws Exception {
    FutureTask<Connection> borrow = new FutureTask<>(narayana.dataSource(database)::getConnection);
    new Thread(borrow).start();
    return borrow.get();
  }
}
