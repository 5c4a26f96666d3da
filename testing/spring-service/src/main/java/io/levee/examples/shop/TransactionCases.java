package io.levee.examples.shop;

import static org.springframework.transaction.event.TransactionPhase.AFTER_COMMIT;
import static org.springframework.transaction.event.TransactionPhase.AFTER_ROLLBACK;
import static org.springframework.transaction.event.TransactionPhase.BEFORE_COMMIT;

import io.levee.spring.store.QueueListener;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * The control's cases. Each method is called directly, and also runs as a job. It is in the
 * example's package for its entities.
 */
@Import(InnerService.class)
@Transactional
public class TransactionCases {

  private final List<String> notes = new CopyOnWriteArrayList<>();
  private final EntityManager entities;
  private final JdbcTemplate jdbc;
  private final InnerService inner;
  private final ApplicationEventPublisher events;

  TransactionCases(
      EntityManager entities,
      JdbcTemplate jdbc,
      InnerService inner,
      ApplicationEventPublisher events) {
    this.entities = entities;
    this.jdbc = jdbc;
    this.inner = inner;
    this.events = events;
  }

  /** Returns what the cases have observed since the last call. */
  @Transactional(propagation = Propagation.NEVER)
  public List<String> takeNotes() {
    List<String> taken = List.copyOf(notes);
    notes.clear();
    return taken;
  }

  @QueueListener(value = "threeUpdates", attempts = 1)
  public void threeUpdates(long id) {
    for (int i = 0; i < 3; i++) {
      inner.required(() -> take(id));
    }
  }

  @QueueListener(value = "uncheckedException", attempts = 1)
  public void uncheckedException(long id) {
    book(id);
    notePhases();
    fail();
  }

  @QueueListener(value = "checkedException", attempts = 1)
  public void checkedException(long id) throws IOException {
    book(id);
    throw new IOException("planned");
  }

  @QueueListener(value = "rollbackFor", attempts = 1)
  @Transactional(rollbackFor = IOException.class)
  public void rollbackFor(long id) throws IOException {
    book(id);
    throw new IOException("planned");
  }

  @QueueListener(value = "noRollbackFor", attempts = 1)
  public void noRollbackFor(long id) {
    book(id);
    noteFailure(() -> inner.noRollback(TransactionCases::fail));
  }

  @QueueListener(value = "setRollbackOnly", attempts = 1)
  public void setRollbackOnly(long id) {
    book(id);
    notePhases();
    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
  }

  @QueueListener(value = "caughtInnerFailure", attempts = 1)
  public void caughtInnerFailure(long id) {
    book(id);
    notePhases();
    noteFailure(() -> inner.required(TransactionCases::fail));
  }

  @QueueListener(value = "caughtSqlFailure", attempts = 1)
  public void caughtSqlFailure(long id) {
    insert(id);
    noteFailure(() -> jdbc.update("insert into stock values (?, 0)", id));
  }

  @QueueListener(value = "caughtFlushFailure", attempts = 1)
  public void caughtFlushFailure(long id) {
    book(id);
    persistDuplicateOrder(id);
    noteFailure(entities::flush);
  }

  @QueueListener(value = "requiresNewOutlivesRollback", attempts = 1)
  public void requiresNewOutlivesRollback(long id) {
    book(id);
    inner.requiresNew(() -> book(2));
    insert(3);
    fail();
  }

  @QueueListener(value = "requiresNewFailsAlone", attempts = 1)
  public void requiresNewFailsAlone(long id) {
    take(id);
    noteFailure(
        () ->
            inner.requiresNew(
                () -> {
                  book(2);
                  fail();
                }));
    take(id);
  }

  @QueueListener(value = "requiresNewIsIsolated", attempts = 1)
  public void requiresNewIsIsolated(long id) {
    Stock outer = entities.find(Stock.class, id);
    insert(id);
    inner.requiresNew(() -> notes.add(entities.contains(outer) + " " + countBookings()));
  }

  @QueueListener(value = "notSupported", attempts = 1)
  public void notSupported(long id) {
    insert(id);
    inner.notSupported(() -> insert(2));
    inner.notSupported(() -> noteFailure(() -> book(3)));
    fail();
  }

  @QueueListener(value = "nested", attempts = 1)
  public void nested(long id) {
    insert(id);
    inner.nested(() -> insert(2));
  }

  @QueueListener(value = "mandatoryAndNever", attempts = 1)
  public void mandatoryAndNever(long id) {
    inner.mandatory(() -> book(id));
    noteFailure(() -> inner.never(() -> insert(2)));
  }

  @QueueListener(value = "listenerOrder", attempts = 1)
  public void listenerOrder(long id) {
    book(id);
    notePhases();
  }

  @QueueListener(value = "beforeCommitWrites", attempts = 1)
  public void beforeCommitWrites(long id) {
    take(id);
    on(BEFORE_COMMIT, () -> take(id));
  }

  @QueueListener(value = "beforeCommitFails", attempts = 1)
  public void beforeCommitFails(long id) {
    book(id);
    notePhases();
    on(BEFORE_COMMIT, TransactionCases::fail);
  }

  @QueueListener(value = "afterCommitReads", attempts = 1)
  public void afterCommitReads(long id) {
    insert(id);
    on(AFTER_COMMIT, () -> noteFailure(() -> notes.add(countBookings())));
  }

  @QueueListener(value = "afterCommitLoadsLazily", attempts = 1)
  public void afterCommitLoadsLazily(long id) {
    jdbc.update("insert into orders values (?, 1, 7)", id);
    PurchaseOrder order = entities.getReference(PurchaseOrder.class, id);
    on(AFTER_COMMIT, () -> noteFailure(() -> notes.add("quantity " + order.quantity())));
  }

  @QueueListener(value = "afterCommitWritesEntity", attempts = 1)
  public void afterCommitWritesEntity(long id) {
    take(id);
    on(AFTER_COMMIT, () -> noteFailure(() -> take(id)));
  }

  @QueueListener(value = "afterCommitWritesSql", attempts = 1)
  public void afterCommitWritesSql(long id) {
    insert(id);
    on(AFTER_COMMIT, () -> noteFailure(() -> insert(2)));
  }

  @QueueListener(value = "afterCommitRequired", attempts = 1)
  public void afterCommitRequired(long id) {
    take(id);
    on(AFTER_COMMIT, () -> noteFailure(() -> inner.required(() -> take(id))));
  }

  @QueueListener(value = "afterCommitRequiresNew", attempts = 1)
  public void afterCommitRequiresNew(long id) {
    take(id);
    on(AFTER_COMMIT, () -> inner.requiresNew(() -> take(id)));
  }

  @QueueListener(value = "afterCommitFails", attempts = 1)
  public void afterCommitFails(long id) {
    book(id);
    on(AFTER_COMMIT, TransactionCases::fail);
  }

  @QueueListener(value = "afterRollbackWritesSql", attempts = 1)
  public void afterRollbackWritesSql(long id) {
    insert(id);
    on(AFTER_ROLLBACK, () -> noteFailure(() -> insert(2)));
    fail();
  }

  @QueueListener(value = "afterRollbackRequiresNew", attempts = 1)
  public void afterRollbackRequiresNew(long id) {
    take(id);
    entities.flush();
    on(AFTER_ROLLBACK, () -> inner.requiresNew(() -> take(id)));
    fail();
  }

  @QueueListener(value = "timeoutBeforeWrite", attempts = 1)
  @Transactional(timeout = 1)
  public void timeoutBeforeWrite(long id) throws InterruptedException {
    book(id);
    notePhases();
    Thread.sleep(2_000);
    insert(2);
  }

  @QueueListener(value = "timeoutBeforeFlush", attempts = 1)
  @Transactional(timeout = 1)
  public void timeoutBeforeFlush(long id) throws InterruptedException {
    take(id);
    Thread.sleep(2_000);
  }

  @QueueListener(value = "timeoutAfterLastWrite", attempts = 1)
  @Transactional(timeout = 1)
  public void timeoutAfterLastWrite(long id) throws InterruptedException {
    insert(id);
    Thread.sleep(2_000);
  }

  @QueueListener(value = "timeoutInStatement", attempts = 1)
  @Transactional(timeout = 1)
  public void timeoutInStatement(long id) {
    book(id);
    String product =
        jdbc.execute((Connection connection) -> connection.getMetaData().getDatabaseProductName());
    jdbc.execute(product.equals("PostgreSQL") ? "select pg_sleep(10)" : "select sleep(10)");
  }

  @QueueListener(value = "readOnlyDirtyEntity", attempts = 1)
  @Transactional(readOnly = true)
  public void readOnlyDirtyEntity(long id) {
    take(id);
  }

  @QueueListener(value = "readOnlyFlush", attempts = 1)
  @Transactional(readOnly = true)
  public void readOnlyFlush(long id) {
    take(id);
    entities.flush();
  }

  @QueueListener(value = "readOnlySqlWrite", attempts = 1)
  @Transactional(readOnly = true)
  public void readOnlySqlWrite(long id) {
    insert(id);
  }

  @QueueListener(value = "readOnlyThenRequiresNew", attempts = 1)
  @Transactional(readOnly = true)
  public void readOnlyThenRequiresNew(long id) {
    notes.add(countBookings());
    inner.requiresNew(() -> take(id));
  }

  @QueueListener(value = "readOnlyJoinsWriter", attempts = 1)
  public void readOnlyJoinsWriter(long id) {
    inner.readOnly(() -> take(id));
  }

  @QueueListener(value = "isolationReadCommitted", attempts = 1)
  @Transactional(isolation = Isolation.READ_COMMITTED)
  public void isolationReadCommitted(long id) {
    readAroundInsert(id);
  }

  @QueueListener(value = "isolationRepeatableRead", attempts = 1)
  @Transactional(isolation = Isolation.REPEATABLE_READ)
  public void isolationRepeatableRead(long id) {
    readAroundInsert(id);
  }

  @QueueListener(value = "isolationUnset", attempts = 1)
  public void isolationUnset(long id) {
    readAroundInsert(id);
  }

  @QueueListener(value = "constraintAtFlush", attempts = 1)
  public void constraintAtFlush(long id) {
    book(id);
    notePhases();
    persistDuplicateOrder(id);
  }

  @QueueListener(value = "constraintAtCommit", attempts = 1)
  public void constraintAtCommit(long id) {
    notePhases();
    book(id);
    book(id); // PostgreSQL defers this constraint
  }

  @QueueListener(value = "optimisticLock", attempts = 1)
  public void optimisticLock(long id) {
    Invoice invoice = new Invoice(id);
    inner.requiresNew(() -> entities.persist(invoice));
    entities.find(Invoice.class, invoice.id).orderId = 2;
    inner.requiresNew(() -> entities.find(Invoice.class, invoice.id).orderId = 3);
  }

  @QueueListener(value = "jdbcMixedWithJpa", attempts = 1)
  public void jdbcMixedWithJpa(long id) {
    jdbc.update("update stock set quantity = 500");
    take(id);
    book(id);
    notes.add(countBookings());
  }

  @QueueListener(value = "queryFlushesFirst", attempts = 1)
  public void queryFlushesFirst(long id) {
    take(id);
    entities.createQuery("update Stock set quantity = 2 * quantity").executeUpdate();
  }

  @QueueListener(value = "generatedIds", attempts = 1)
  public void generatedIds(long id) {
    insert(id);
    entities.persist(new Invoice(2));
    entities.persist(new Parcel(3));
    insert(4);
  }

  @QueueListener(value = "generatedIdsRollBack", attempts = 1)
  public void generatedIdsRollBack(long id) {
    generatedIds(id);
    entities.flush();
    fail();
  }

  private void take(long product) {
    entities.find(Stock.class, product).take(1);
  }

  private void book(long order) {
    entities.persist(new Booking(order));
  }

  private void insert(long order) {
    jdbc.update("insert into bookings (order_id) values (?)", order);
  }

  private String countBookings() {
    return jdbc.queryForObject("select count(*) from bookings", String.class);
  }

  private void persistDuplicateOrder(long id) {
    jdbc.update("insert into orders values (?, 1, 1)", id);
    entities.persist(new PurchaseOrder(id, 1, 1));
  }

  private void readAroundInsert(long order) {
    notes.add(countBookings());
    inner.requiresNew(() -> insert(order));
    notes.add(countBookings());
  }

  private void on(TransactionPhase phase, Runnable work) {
    events.publishEvent(new InnerService.Callback(phase, work));
  }

  private void notePhases() {
    for (TransactionPhase phase : List.of(BEFORE_COMMIT, AFTER_COMMIT, AFTER_ROLLBACK)) {
      on(phase, () -> notes.add(phase.name()));
    }
  }

  private void noteFailure(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      notes.add(e.getClass().getSimpleName());
    }
  }

  private static void fail() {
    throw new IllegalStateException("planned");
  }
}
