package io.levee.spring.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.narayana.Narayana;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.PersistenceUnitTransactionType;
import jakarta.transaction.RollbackException;
import java.nio.file.Path;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** JPA in transactions that Spring has not begun, tested here because this module has Hibernate. */
@Tag("slow")
final class HandWiredJpaTest {

  private static Narayana narayana;
  private static EntityManagerFactory factory;

  private final EntityManager entities =
      SharedEntityManagerCreator.createSharedEntityManager(factory);
  private final JtaTransactionManager spring =
      new JtaTransactionManager(narayana.transactionManager());

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:hand-wired");
    narayana =
        Narayana.builder(directory, "hand-wired")
            .database("bank", database)
            .springTransactions(false)
            .start();
    factory =
        new PersistenceConfiguration("hand-wired")
            .transactionType(PersistenceUnitTransactionType.JTA)
            .property("jakarta.persistence.jtaDataSource", narayana.dataSource(database))
            .property("jakarta.persistence.schema-generation.database.action", "create")
            .property("hibernate.transaction.jta.platform", "Narayana")
            .property("hibernate.generate_statistics", true)
            .managedClass(Account.class)
            .createEntityManagerFactory();
  }

  @AfterAll
  static void close() throws Exception {
    factory.close();
    narayana.close();
  }

  @BeforeEach
  void openAccount() {
    call(() -> entities.createQuery("delete from Account").executeUpdate());
    call(() -> entities.persist(new Account(1, "shop")));
  }

  @Test
  void eachCallSeesTheWritesOfEarlierCallsAndTheirListeners() throws Exception {
    TransactionTemplate apart = new TransactionTemplate(spring);
    apart.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

    narayana.transact(
        () -> {
          call(() -> entities.persist(new Account(2, "audit")));
          call(() -> deposit(2));
          call(() -> beforeCommit(() -> deposit(2)));
          call(
              () -> {
                deposit(2);
                apart.executeWithoutResult(status -> deposit(1));
                beforeCommit(() -> deposit(2));
              });
          call(() -> deposit(2));
        });

    assertThat(balance(1)).isEqualTo(1);
    assertThat(balance(2)).isEqualTo(5);
  }

  @Test
  void aConstraintViolationFailsItsCallAndRollsEverythingBack() {
    assertThatThrownBy(
            () ->
                narayana.transact(
                    () -> {
                      call(() -> deposit(1));
                      assertThatThrownBy(() -> call(() -> entities.persist(new Account(2, "shop"))))
                          .hasMessageContaining("ONE_PER_OWNER");
                    }))
        .isInstanceOf(RollbackException.class);

    assertThat(balance(1)).isZero();
  }

  @Test
  void aCallWithManualFlushingWritesNothing() throws Exception {
    narayana.transact(
        () ->
            call(
                () -> {
                  entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
                  deposit(1);
                }));

    assertThat(balance(1)).isZero();
  }

  @Test
  void aFailedCallIsNotFlushed() {
    var statistics = factory.unwrap(SessionFactory.class).getStatistics();
    statistics.clear();

    assertThatThrownBy(
            () ->
                narayana.transact(
                    () ->
                        call(
                            () -> {
                              deposit(1);
                              throw new IllegalStateException("cannot book");
                            })))
        .hasMessage("cannot book");

    assertThat(statistics.getFlushCount()).isZero();
  }

  private void call(Runnable method) {
    new TransactionTemplate(spring).executeWithoutResult(status -> method.run());
  }

  private void deposit(long account) {
    entities.find(Account.class, account).balance++;
  }

  private int balance(long account) {
    return entities.find(Account.class, account).balance;
  }

  private static void beforeCommit(Runnable listener) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            listener.run();
          }
        });
  }
}
