package io.levee.narayana.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.narayana.Narayana;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Transaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** JPA in {@code transact}, which is a Spring transaction or one that Spring has not begun. */
@Tag("slow")
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class HandWiredJpaTest {

  private static final List<EntityManager> opened = new ArrayList<>();
  private static final JdbcDataSource database = new JdbcDataSource();
  private static Narayana narayana;
  private static EntityManagerFactory factory;

  @Parameter boolean springTransactions;

  private final EntityManager entities =
      SharedEntityManagerCreator.createSharedEntityManager(factory);
  private final JdbcTemplate jdbc = new JdbcTemplate(narayana.dataSource(database));
  private final JtaTransactionManager spring =
      new JtaTransactionManager(narayana.transactionManager());

  @BeforeParameterizedClassInvocation
  static void start(boolean springTransactions, @TempDir Path directory) throws Exception {
    database.setURL("jdbc:h2:mem:hand-wired");
    narayana =
        Narayana.builder(directory, "hand-wired")
            .database("bank", database)
            .springTransactions(springTransactions)
            .start();
    var bean = new LocalContainerEntityManagerFactoryBean();
    bean.setJtaDataSource(narayana.dataSource(database));
    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    bean.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
    bean.setJpaPropertyMap(
        Map.of(
            "hibernate.hbm2ddl.auto", "create", "hibernate.transaction.jta.platform", "Narayana"));
    bean.setEntityManagerInitializer(opened::add);
    bean.afterPropertiesSet();
    factory = bean.getObject();
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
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
    narayana.transact(() -> {
      call(() -> entities.persist(new Account(2, "audit")));
      call(() -> deposit(2));
      call(() -> beforeCommit(() -> deposit(2)));
      call(() -> {
        deposit(2);
        apart(() -> deposit(1));
        beforeCommit(() -> deposit(2));
      });
      call(() -> deposit(2));
    });

    assertThat(balance(1)).isEqualTo(1);
    assertThat(balance(2)).isEqualTo(5);
  }

  @Test
  void anEntityFromAnEarlierCallDoesNotOverwriteALaterOne() throws Exception {
    narayana.transact(() -> {
      Account account =
          new TransactionTemplate(spring).execute(status -> entities.find(Account.class, 1L));
      account.balance = 10;
      call(() -> entities.merge(account));
      call(() -> deposit(1));
      account.owner = "audit";
    });

    assertThat(balance(1)).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadOnlyCallLosesNoLaterWrite(boolean openInView) throws Exception {
    TransactionTemplate reading = new TransactionTemplate(spring);
    reading.setReadOnly(true);

    try (EntityManager view = factory.createEntityManager()) {
      if (openInView) {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
      }
      narayana.transact(() -> {
        Account account = reading.execute(status -> entities.find(Account.class, 1L));
        call(() -> deposit(1));
        call(() -> entities.merge(account));
        call(() -> deposit(1));
      });
      if (openInView) {
        TransactionSynchronizationManager.unbindResource(factory);
      }
    }

    assertThat(balance(1)).isEqualTo(2);
  }

  @Test
  void aCallCanFlushThroughItsStatus() throws Exception {
    narayana.transact(() -> {
      for (int i = 0; i < 2; i++) {
        new TransactionTemplate(spring)
            .executeWithoutResult(status -> {
              deposit(1);
              status.flush();
              entities.clear();
            });
      }
    });

    assertThat(balance(1)).isEqualTo(2);
  }

  @Test
  void aCallCanSuspendThroughJta() throws Exception {
    narayana.transact(() -> {
      call(() -> entities.persist(new Account(2, "audit")));
      TransactionStatus call = spring.getTransaction(null);
      Transaction outer = narayana.transactionManager().suspend();
      narayana.transact(() -> call(() -> deposit(1)));
      narayana.transactionManager().resume(outer);
      deposit(2);
      spring.commit(call);
    });

    assertThat(List.of(balance(1), balance(2))).containsExactly(1, 1);
  }

  @Test
  void aListenerCanBeTheFirstToUseJpa() throws Exception {
    narayana.transact(() -> {
      call(() -> beforeCommit(() -> deposit(1)));
      call(() -> beforeCommit(() -> deposit(1)));
    });

    assertThat(balance(1)).isEqualTo(2);
  }

  @Test
  void aNewTransactionSurvivesAConstraintViolationInTheOuterOne() {
    assertThatThrownBy(() ->
            narayana.transact(() -> {
              call(() -> entities.persist(new Account(2, "shop")));
              apart(() -> deposit(1));
            }))
        .isInstanceOf(RollbackException.class)
        .hasStackTraceContaining("ONE_PER_OWNER");

    assertThat(balance(1)).isOne();
  }

  @Test
  void aListenerWritesInANewTransactionAfterARollback() {
    assertThatThrownBy(() ->
            narayana.transact(() -> {
              call(() -> {
                entities.find(Account.class, 1L).balance = 10;
                TransactionSynchronizationManager.registerSynchronization(
                    new TransactionSynchronization() {
                      @Override
                      public void afterCompletion(int status) {
                        apart(() -> deposit(1));
                      }
                    });
              });
              throw new IllegalStateException("cannot book");
            }))
        .hasMessage("cannot book");

    assertThat(balance(1)).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadOnlyTransactionOfAnotherDatabaseLosesNoWrite(boolean usedBefore) throws Exception {
    var legacy =
        new TransactionTemplate(
            new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    legacy.setReadOnly(true);

    narayana.transact(() ->
        call(() -> {
          if (usedBefore) {
            deposit(1);
          }
          legacy.executeWithoutResult(status -> {
            call(() -> entities.persist(new Account(2, "imported")));
            call(() -> deposit(1));
          });
          deposit(1);
        }));

    assertThat(entities.find(Account.class, 2L)).isNotNull();
    assertThat(balance(1)).isEqualTo(usedBefore ? 3 : 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionCanReadAfterItHasCaughtTheFailureOfACall(boolean usedBefore) {
    List<Integer> read = new ArrayList<>();
    String total = "select sum(balance) from Account";
    Runnable body =
        () -> {
          if (usedBefore) {
            entities.createQuery("update Account set balance = 5").executeUpdate();
          }
          assertThatThrownBy(() ->
              call(() -> {
                throw new IllegalArgumentException("negative");
              }));
          read.add(entities.createQuery(total, Long.class).getSingleResult().intValue());
          jdbc.update("update Account set balance = balance + 1");
          read.add(jdbc.queryForObject(total, Integer.class));
        };

    assertThatThrownBy(() -> narayana.transact(() -> call(body)))
        .isInstanceOf(RollbackException.class);
    assertThatThrownBy(() -> call(body)).isInstanceOf(UnexpectedRollbackException.class);

    assertThat(read).isEqualTo(usedBefore ? List.of(5, 6, 5, 6) : List.of(0, 1, 0, 1));
    assertThat(narayana.poolStatus(database).active()).isZero();
    call(() -> deposit(1));
    assertThat(balance(1)).isOne();
  }

  @AfterEach
  void everyContextIsClosed() {
    assertThat(opened).isNotEmpty().noneMatch(EntityManager::isOpen);
    assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
  }

  private void apart(Runnable method) {
    TransactionTemplate own = new TransactionTemplate(spring);
    own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    own.executeWithoutResult(status -> method.run());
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
