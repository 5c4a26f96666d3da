package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.spring.rows.Databases.Product;
import io.levee.store.DeadLetter;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Transactions that end in part, badly, or with an unknown outcome. */
abstract class TransactionContract extends RowsCase {

  @Test
  void aRollbackToASavepointUndoesItsEnqueuesAndCancels() {
    Instance a = start("a", PATIENT); // so that no later repair hides a wrong copy
    a.queues.enqueue("work", "not cancelled", KeyContract.LATER);
    TransactionTemplate nested = a.transactions();
    nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

    a.commit(() -> {
      a.enqueue("before");
      nested.executeWithoutResult(status -> {
        a.enqueue("undone");
        nested.executeWithoutResult(inner -> a.delay("undone, inner"));
        assertThat(a.queues.cancel("work", "key")).isTrue();
        status.setRollbackOnly();
      });
      nested.executeWithoutResult(status -> a.enqueue("kept"));
      a.enqueue("after");
    });

    awaitCommitted("before", "kept", "after");
    assertThat(a.delayed("work")).isOne();
    a.runDelayed();
    awaitOnly("before", "kept", "after", "not cancelled");
  }

  @Test
  void aReadOnlyListenerRunsReadOnlyAndIsRetried() {
    Instance a = instance("a").listeners(Listeners.Report.class).start();
    List<Boolean> readOnly = new CopyOnWriteArrayList<>();
    on(
        "report",
        call -> {
          readOnly.add(a.jdbc.execute((ConnectionCallback<Boolean>) Connection::isReadOnly));
          if (call.context().attempt() == 1) {
            throw new IllegalStateException("not yet");
          }
        });

    a.queues.enqueue("report", "report");

    awaitOnly();
    assertThat(attempts("report")).containsExactly(1, 2);
    assertThat(readOnly).containsExactly(true, true);
  }

  @Test
  void aCommitWhoseReplyIsLostRunsItsJobs() {
    Instance a = start("a");

    a.line.loseCommitReply(a.line::breakConnections);
    assertThatThrownBy(() -> a.delay("delayed")).isInstanceOf(DataAccessException.class);
    a.awaitDelayed(1);
    a.line.loseCommitReply(a.line::breakConnections);
    assertThatThrownBy(() -> a.queues.enqueue("work", "alone"))
        .hasStackTraceContaining("reply was lost");

    a.runDelayed();
    awaitOnly("delayed", "alone");
  }

  /** PostgreSQL turns the commit of such a transaction into a rollback, without an error. */
  @Test
  void anSqlErrorThatTheJobCatchesDoesNotLoop() {
    Instance a = start("a");
    on(
        "job",
        call ->
            assertThatThrownBy(() -> a.jdbc.update("insert into missing values (1)"))
                .isInstanceOf(DataAccessException.class));

    a.enqueue("job");

    if (databases.product() == Product.POSTGRESQL) {
      DeadLetter letter = a.awaitDeadLetter();
      assertThat(attempts("job").stream().distinct()).containsExactly(1, 2, 3);
      assertThat(done()).isEmpty();
      heal("job");
      a.retry(letter);
    }
    awaitOnly("job");
  }
}
