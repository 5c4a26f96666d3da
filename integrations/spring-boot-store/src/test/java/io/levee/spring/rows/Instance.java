package io.levee.spring.rows;

import io.levee.spring.store.QueueTemplate;
import io.levee.spring.store.Queues;
import io.levee.store.DeadLetter;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A running application context. */
final class Instance implements AutoCloseable {

  final Line line;
  final QueueTemplate queues;
  final MessageStore store;
  final JdbcTemplate jdbc;
  private final ConfigurableApplicationContext context;
  private volatile boolean hastens;

  Instance(ConfigurableApplicationContext context, Line line) {
    this.context = context;
    this.line = line;
    queues = context.getBean(QueueTemplate.class);
    store = context.getBean(MessageStore.class);
    jdbc = new JdbcTemplate(context.getBean(DataSource.class));
  }

  TransactionTemplate transactions() {
    return new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
  }

  void commit(Runnable work) {
    transactions().executeWithoutResult(status -> work.run());
  }

  void rollBack(Runnable work) {
    transactions()
        .executeWithoutResult(status -> {
          work.run();
          status.setRollbackOnly();
        });
  }

  /** Enqueues jobs for the queue {@code work} in one transaction. */
  void enqueue(String... jobs) {
    commit(() -> Stream.of(jobs).forEach(job -> queues.enqueue("work", job)));
  }

  /** Like {@link #enqueue}, but the jobs wait for {@link #runDelayed}. */
  void delay(String... jobs) {
    commit(
        () -> Stream.of(jobs).forEach(job -> queues.enqueueAfter("work", job, Duration.ofDays(1))));
  }

  long waiting(String queue) {
    return store.find(Destination.queue(queue)).map(DestinationInfo::messageCount).orElse(0L);
  }

  long delayed(String queue) {
    return store.find(Destination.queue(queue)).map(DestinationInfo::delayedCount).orElse(0L);
  }

  /** Returns how many jobs and dead letters the store has. */
  long copies() {
    return store.destinations().stream()
        .mapToLong(info -> info.messageCount() + info.delayedCount())
        .sum();
  }

  void awaitDelayed(long count) {
    RowsCase.soon().until(() -> delayed("work"), found -> found == count);
  }

  /** Makes the delayed jobs due, as {@code levee run-now} does. */
  void runDelayed() {
    hastens = true;
    keepHastening();
  }

  /** A full comparison with the table may have replaced a copy while it was made due. */
  void keepHastening() {
    if (!hastens || !isRunning()) {
      return;
    }
    StoreTransaction transaction = store.begin();
    for (DestinationInfo info : store.destinations()) {
      if (info.delayedCount() > 0) {
        for (DelayedJob job : store.delays().jobs(info.destination(), 1_000).items()) {
          transaction.runJobNow(info.destination(), job.key());
        }
      }
    }
    if (transaction.size() > 0) {
      transaction.commit();
    }
  }

  List<DeadLetter> deadLetters() {
    return store.find(RowsCase.FAILED).isEmpty()
        ? List.of()
        : store.deadLetters().list("failed", 0, 100).items();
  }

  DeadLetter awaitDeadLetter() {
    return RowsCase.soon().until(this::deadLetters, letters -> letters.size() == 1).get(0);
  }

  /** Does what {@code levee dlq retry} does. */
  void retry(DeadLetter letter) {
    Queues.commit(store, tx -> tx.restore(letter.message().position(), Optional.empty()));
  }

  Lifecycle listeners() {
    return context.getBean("leveeListeners", Lifecycle.class);
  }

  /** Waits until the instance has had the time to find another one silent, and to act on it. */
  void awaitTakeoverTime() {
    awaitHeartbeats(7);
  }

  void awaitHeartbeats(int count) {
    int target = line.heartbeats() + count;
    RowsCase.soon().until(() -> line.heartbeats() >= target);
  }

  boolean isRunning() {
    return context.isActive();
  }

  /** Ends the instance without a word to the database. */
  void die() {
    line.cut();
    close();
  }

  @Override
  public void close() {
    context.close();
  }
}
