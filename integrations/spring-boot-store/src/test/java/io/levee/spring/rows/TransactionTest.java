package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The contract on H2, and the cases in which the database makes no difference. */
@Tag("slow")
final class TransactionTest extends TransactionContract {

  @Test
  void aSavepointThatSpringDoesNotSeeRemovesTheJobToo() {
    Instance a = start("a");

    a.commit(() -> {
      a.jdbc.execute("savepoint own");
      a.enqueue("undone");
      a.jdbc.execute("rollback to savepoint own");
      a.enqueue("after");
    });

    awaitOnly("after");
  }

  @ParameterizedTest(name = "auto-commit: {0}")
  @ValueSource(booleans = {true, false})
  void afterTheCommitOfAManagerThatIsNotABeanAnEnqueueCommitsOrThrows(boolean autoCommit) {
    HikariDataSource pool = pool(url);
    pool.setAutoCommit(autoCommit);
    Instance a = instance("a").line(new Line(pool)).start();
    TransactionTemplate own = new TransactionTemplate(new JdbcTransactionManager(a.line));
    List<Throwable> failures = new ArrayList<>();

    own.executeWithoutResult(status -> {
      a.queues.enqueue("work", "inside");
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              failures.add(catchThrowable(() -> a.queues.enqueue("work", "after")));
              failures.add(catchThrowable(() -> a.enqueue("joined")));
              TransactionTemplate separate = a.transactions();
              separate.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
              separate.executeWithoutResult(inner -> a.queues.enqueue("work", "separate"));
            }
          });
    });

    if (autoCommit) {
      assertThat(failures).containsOnlyNulls();
      awaitOnly("inside", "after", "joined", "separate");
    } else {
      assertThat(failures)
          .hasSize(2)
          .allSatisfy(failure -> assertThat(failure).hasMessageContaining("not a bean"));
      awaitOnly("inside", "separate");
    }
  }

  /** A driver that fails over lets Spring's rollback succeed, and so does JPA. */
  @Test
  void aCommitThatSpringTakesForARollbackRunsItsJobs() {
    Instance a = start("a");
    a.line.loseCommitReply(() -> {});

    assertThatThrownBy(() ->
            a.commit(() -> {
              a.enqueue("due");
              a.queues.enqueueAfter("work", "delayed", Duration.ofMillis(100));
            }))
        .hasStackTraceContaining("reply was lost");

    awaitOnly("due", "delayed");
  }

  @Test
  void aCommitThatNeverArrivedRunsNothing() {
    Instance a = start("a");

    assertThatThrownBy(() ->
            a.commit(() -> {
              a.enqueue("lost");
              a.line.cut();
            }))
        .hasStackTraceContaining("line was cut");

    a.line.resume();
    a.enqueue("next");
    awaitOnly("next");
  }

  @Test
  void aJobWhoseCommitLosesItsReplyDoesNotRunAgain() {
    Instance a = start("a");
    on("retried", call -> a.line.loseCommitReply(() -> {}));
    on(
        "last attempt",
        call -> {
          if (call.context().attempt() < 3) {
            throw new IllegalStateException("not yet");
          }
          a.line.loseCommitReply(() -> {});
        });

    a.enqueue("retried", "last attempt");

    awaitOnly("retried", "last attempt");
    assertThat(attempts("retried")).containsExactly(1);
    assertThat(attempts("last attempt")).containsExactly(1, 2, 3);
  }

  @Test
  void aCrashBetweenTheCommitAndTheStoreLosesNothing() {
    Instance a = start("a");
    a.line.loseCommitReply(a.line::cut);
    assertThatThrownBy(() ->
            a.commit(() -> {
              a.enqueue("due");
              a.delay("delayed");
            }))
        .isInstanceOf(DataAccessException.class);
    assertThat(a.copies()).isZero();
    a.die();

    Instance restarted = start("a", PATIENT);

    awaitCommitted("due");
    restarted.awaitDelayed(1);
    restarted.runDelayed();
    awaitOnly("due", "delayed");
  }

  @Test
  void anOutageInTheMiddleOfAJobCostsNoAttempt() {
    Instance a = start("a");
    AtomicReference<Thread> worker = new AtomicReference<>();
    on(
        "job",
        call -> {
          heal("job");
          worker.set(Thread.currentThread());
          a.line.cut();
        });
    a.enqueue("job");
    soon().until(() -> worker.get() != null && a.line.hasRefused(worker.get()));

    a.line.resume();

    awaitOnly("job");
    assertThat(attempts("job")).containsExactly(1, 1);
  }

  @Test
  void anOutageAfterAJobOutsideATransactionDoesNotRepeatIt() {
    Instance a = instance("a").listeners(Listeners.Mail.class).start();
    AtomicReference<Thread> worker = new AtomicReference<>();
    on(
        "mail",
        call -> {
          worker.set(Thread.currentThread());
          a.line.cut();
        });
    a.queues.enqueue("mail", "mail");
    soon().until(() -> worker.get() != null && a.line.hasRefused(worker.get()));
    assertThat(rows()).containsExactly("mail");

    a.line.resume();

    awaitOnly("mail");
  }

  @Test
  void aStartWhileTheDatabaseIsDownWaitsForIt() {
    Instance first = start("a", NOT_LISTENING);
    first.enqueue("stored");
    first.close();
    Line line = new Line(pool(url));
    line.cut();

    Instance a = instance("a").line(line).start();
    assertThatThrownBy(() -> a.queues.enqueue("work", "refused"))
        .hasStackTraceContaining("line is cut");
    line.resume();

    awaitOnly("stored");
    a.enqueue("next");
    awaitOnly("stored", "next");
    assertThat(attempts("stored")).containsExactly(1);
  }
}
