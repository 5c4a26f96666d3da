package io.levee.spring.patterns;

import static io.levee.spring.patterns.Pattern.TIMED_OUT;
import static io.levee.spring.patterns.Pattern.VARIES;
import static org.springframework.transaction.event.TransactionPhase.AFTER_COMMIT;
import static org.springframework.transaction.event.TransactionPhase.AFTER_ROLLBACK;
import static org.springframework.transaction.event.TransactionPhase.BEFORE_COMMIT;

import io.levee.spring.store.QueueTemplate;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.TableGenerator;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** Adds the patterns that need a persistence context. */
final class JpaPatterns extends JdbcPatterns {

  @Entity(name = "Entry")
  @EntityListeners(EntryListener.class)
  static class Entry {
    @Id long id;
    @Transient Consumer<Optional<QueueTemplate>> afterInsert = queues -> {};
  }

  /** Hibernate has Spring create it, before there is a transaction manager. */
  static class EntryListener {
    private final Optional<QueueTemplate> queues;

    EntryListener(Optional<QueueTemplate> queues) {
      this.queues = queues;
    }

    @PostPersist
    void inserted(Entry entry) {
      entry.afterInsert.accept(queues);
    }
  }

  @Entity(name = "Counter")
  static class Counter {
    @Id long id;
    @Version int version;
    int amount;
    @Transient Runnable beforeUpdate = () -> {};

    int amount() {
      return amount;
    }

    @PreUpdate
    void updating() {
      beforeUpdate.run();
    }
  }

  /** Hibernate updates the table of ids in a transaction of its own. */
  @Entity(name = "Parcel")
  static class Parcel {
    @Id
    @GeneratedValue(strategy = GenerationType.TABLE, generator = "parcels")
    @TableGenerator(name = "parcels", table = "parcel_ids", allocationSize = 1)
    Long id;
  }

  private final EntityManager entities;

  JpaPatterns(Service service, Method method, long id) {
    super(service, method, id);
    entities =
        SharedEntityManagerCreator.createSharedEntityManager(
            service.bean(EntityManagerFactory.class));
  }

  @Pattern(commits = 1)
  public void onePersistenceContext() {
    for (int i = 0; i < 3; i++) {
      tx.joining(this::count);
    }
    persistAndEnqueue(1);
  }

  @Pattern(commits = 1)
  public void requiresNewHasItsOwnPersistenceContext() {
    Counter outer = count();
    tx.requiresNew(() -> note(entities.contains(outer)));
    catching(() -> tx.requiresNew(failAfter(this::count)));
    count();
    persistAndEnqueue(1);
  }

  @Pattern(commits = {})
  public void persistsWithoutTransaction() {
    tx.notSupported(() -> persistAndEnqueue(1));
  }

  @Pattern(commits = {1, 2})
  public void anEnqueueDoesNotFlush() {
    persistAndEnqueue(1);
    book(2);
    noteRows();
  }

  @Pattern(commits = 1)
  public void sqlMixedWithQueries() {
    service.jdbc.update("update counter set amount = 500 where id = ?", id);
    count();
    persistAndEnqueue(1);
    entities
        .createQuery("update Counter set amount = 2 * amount where id = :id")
        .setParameter("id", id)
        .executeUpdate();
  }

  @Pattern(commits = {1, 2})
  public void generatedIds() {
    book(1);
    entities.persist(new Parcel());
    persistAndEnqueue(2);
  }

  @Pattern(commits = {})
  public void generatedIdsRollBack() {
    generatedIds();
    entities.flush();
    fail();
  }

  @Pattern(commits = {})
  public void queriesAfterCaughtInnerFailure() {
    persistAndEnqueue(1);
    catching(() -> tx.joining(Run::fail));
    tx.reading(() ->
        note(
            entities
                .createQuery("select count(*) from Entry where id = :id")
                .setParameter("id", id + 1)
                .getSingleResult()));
  }

  // The flush

  @Pattern(
      commits = {},
      failsAJobWith = "duplicate key",
      on = "postgresql")
  public void caughtFlushFailure() {
    book(1);
    persist(1);
    catching(entities::flush);
  }

  @Pattern(commits = {})
  public void constraintAtTheCommitsFlush() {
    book(1);
    notePhases();
    on(AFTER_ROLLBACK, () -> enqueueAlone(2));
    persist(1);
  }

  @Pattern(commits = {})
  public void optimisticLock() {
    book(1);
    count();
    tx.requiresNew(this::count);
  }

  @Pattern(commits = 1)
  public void entityCallbackEnqueuesFirst() {
    persist(1).afterInsert = queues -> enqueueBeside(1, queues);
  }

  @Pattern(commits = {1, 2})
  public void entityCallbackEnqueuesToo() {
    book(1);
    count().beforeUpdate = () -> book(2);
  }

  @Pattern(commits = {})
  public void entityCallbackEnqueuesAndTheFlushFails() {
    persist(1).afterInsert = queues -> enqueueBeside(1, queues);
    insert(2);
    persist(2);
  }

  // Events

  @Pattern(commits = 1)
  public void beforeCommitChangesEntities() {
    count();
    on(BEFORE_COMMIT, this::count);
    on(BEFORE_COMMIT, () -> persistAndEnqueue(1));
  }

  @Pattern(commits = 1)
  public void afterCommitLoadsLazily() {
    book(1);
    Counter lazy = entities.getReference(Counter.class, id);
    on(AFTER_COMMIT, () -> enqueueAlone(2));
    on(AFTER_COMMIT, () -> note(lazy.amount()));
  }

  /** Nothing flushes the later changes. The enqueue must not do so either. */
  @Pattern(commits = {})
  public void afterCommitChangesEntities() {
    count();
    on(AFTER_COMMIT, this::count);
    on(AFTER_COMMIT, () -> tx.joining(this::count));
    on(AFTER_COMMIT, () -> enqueueAlone(1));
  }

  @Pattern(commits = 1)
  public void afterCommitChangesEntitiesInANewTransaction() {
    count();
    on(AFTER_COMMIT, () -> tx.requiresNew(this::count));
    on(AFTER_COMMIT, () -> tx.requiresNew(() -> persistAndEnqueue(1)));
  }

  @Pattern(commits = {})
  public void afterRollbackChangesEntitiesInANewTransaction() {
    count();
    entities.flush();
    on(AFTER_ROLLBACK, () -> tx.requiresNew(this::count));
    fail();
  }

  // Time-outs, read-only transactions and a second database

  @Pattern(
      commits = {},
      in = "timeout",
      failsAJobWith = TIMED_OUT)
  public void timeoutBeforeTheFlush() throws InterruptedException {
    persistAndEnqueue(1);
    outlastTimeout();
  }

  @Pattern(
      commits = {},
      in = "readOnly")
  public void readOnlyChangesAnEntity() {
    count();
  }

  @Pattern(
      commits = {},
      in = "readOnly")
  public void readOnlyFlushes() {
    count();
    entities.flush();
  }

  @Pattern(commits = {1, 2, 3})
  public void persistsWhatItReadsFromASecondDatabase() {
    tx.readingSecond(() -> forEachInSecond(row -> tx.joining(() -> persistAndEnqueue(row))));
  }

  // These matter under open-in-view, where one persistence context spans the transactions.

  @Pattern(commits = 1, in = "none")
  public void aLaterTransactionFlushesTheView() {
    Counter loaded = entities.find(Counter.class, id);
    tx.joining(() -> loaded.amount++);
    catching(() -> tx.joining(failAfter(() -> loaded.amount += 100)));
    tx.joining(() -> persistAndEnqueue(1));
  }

  @Pattern(
      commits = {},
      in = "none")
  public void anEnqueueDoesNotFlushTheView() {
    Counter changed = count();
    enqueueAlone(1);
    note(entities.contains(changed));
  }

  @Pattern(commits = VARIES, in = "none")
  public void enqueuesBetweenTheTransactionsOfAView() {
    tx.joining(() -> persistAndEnqueue(1));
    enqueueAlone(2);
    catching(() -> tx.joining(failAfter(() -> book(3))));
    enqueueAlone(4);
    insert(5);
  }

  private Counter count() {
    Counter counter = entities.find(Counter.class, id);
    counter.amount++;
    return counter;
  }

  private Entry persist(int row) {
    Entry entry = new Entry();
    entry.id = id + row;
    entities.persist(entry);
    return entry;
  }

  private void persistAndEnqueue(int row) {
    persist(row);
    enqueueBeside(row);
  }
}
