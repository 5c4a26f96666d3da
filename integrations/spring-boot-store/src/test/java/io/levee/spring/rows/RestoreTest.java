package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.DeadLetter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** After a restore the database is right, whatever the store remembers. */
@Tag("slow")
final class RestoreTest extends RowsCase {

  private static final List<String> TABLES =
      List.of("levee_jobs", "levee_instances", "levee_adopted", "done");

  private void backUp(Instance running) {
    TABLES.forEach(
        table -> outside.execute("create table old_%1$s as select * from %1$s".formatted(table)));
    running.awaitHeartbeats(2);
  }

  /** Returns the instance that runs afterwards, on the same directory. */
  private Instance restore(Instance instance, boolean whileRunning) {
    if (whileRunning) {
      instance.line.cut();
    } else {
      instance.close();
    }
    new TransactionTemplate(new JdbcTransactionManager(outside.getDataSource()))
        .executeWithoutResult(status -> {
          for (String table : TABLES) {
            outside.update("delete from " + table);
            outside.update("insert into %1$s select * from old_%1$s".formatted(table));
          }
        });
    instance.line.resume();
    return whileRunning ? instance : start("a");
  }

  @ParameterizedTest(name = "while the instance runs: {0}")
  @ValueSource(booleans = {false, true})
  void jobsThatHaveEndedSinceTheBackupRunAgain(boolean whileRunning) {
    Instance a = start("a");
    a.delay("finished", "dead");
    a.queues.enqueue("work", "cancelled", KeyContract.LATER);
    backUp(a);
    fail("dead", new Listeners.Fatal("no stock"));
    a.queues.cancel("work", "key");
    a.runDelayed();
    a.awaitDeadLetter();
    soon().until(() -> a.copies() == 1);
    heal("dead");

    Instance restored = restore(a, whileRunning);

    restored.awaitDelayed(3);
    restored.runDelayed();
    awaitOnly("finished", "dead", "cancelled");
  }

  @ParameterizedTest(name = "while the instance runs: {0}")
  @ValueSource(booleans = {false, true})
  void jobsThatAreNewerThanTheBackupDoNotRun(boolean whileRunning) {
    Instance a = start("a");
    a.delay("older");
    backUp(a);
    fail("dead", new Listeners.Fatal("no stock"));
    a.enqueue("dead");
    a.awaitDeadLetter();
    a.listeners().stop();
    a.enqueue("waiting");
    a.delay("delayed");

    Instance restored = restore(a, whileRunning);
    restored.listeners().start();

    soon().until(restored::copies, count -> count == 1);
    restored.runDelayed();
    restored.enqueue("next");
    awaitOnly("older", "next");
  }

  @ParameterizedTest(name = "while the instance runs: {0}")
  @ValueSource(booleans = {false, true})
  void aDeadLetterThatWasRetriedSinceTheBackupIsDeadAgain(boolean whileRunning) {
    fail("job", new Listeners.Fatal("no stock"));
    Instance a = start("a");
    a.enqueue("job");
    DeadLetter letter = a.awaitDeadLetter();
    backUp(a);
    heal("job");
    a.retry(letter);
    awaitOnly("job");

    Instance restored = restore(a, whileRunning);

    letter = restored.awaitDeadLetter();
    assertThat(done()).isEmpty();
    restored.retry(letter);
    awaitOnly("job");
  }
}
