package io.levee.spring.rows;

import static io.levee.spring.store.Queues.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.JobOptions;
import io.levee.store.DeadLetter;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** Instances come and go. A busy machine may cause more takeovers than a test asks for. */
abstract class TakeoverContract extends RowsCase {

  @Test
  void aStoppedInstancesJobsAreTakenAtOnceAndWhole() {
    Instant due = Instant.parse("2100-01-01T00:00:00Z");
    Instance a = start("a");
    a.queues.enqueue("work", "later", JobOptions.DEFAULT.withDueTime(due).withHeader("to", "Zoë"));
    a.close();

    Instance b = start("b", PATIENT);

    b.awaitDelayed(1);
    assertThat(b.store.delays().jobs(WORK, 1).items().get(0).key().dueAtMillis())
        .isEqualTo(due.toEpochMilli());
    assertThat(calls).isEmpty();
    b.runDelayed();
    awaitOnly("later");
    assertThat(calls.get(0).context().headers()).containsEntry("to", "Zoë");
  }

  @Test
  void twoInstancesShareOutMoreThanOneBatch() {
    Instance a = start("a", NOT_LISTENING);
    a.delay(names("job", 1_100));
    a.close();

    List<Instance> heirs = atOnce(2, number -> start("heir" + number));

    soon().until(() -> heirs.get(0).copies() + heirs.get(1).copies(), count -> count == 1_100);
    assertThat(rows()).containsExactlyInAnyOrder(names("job", 1_100));
    assertThat(calls).isEmpty();
  }

  @Test
  void aPauseInAHeartbeatDoesNotHoldUpTheTakeover() {
    Instance a = start("a");
    a.delay("job");
    a.line.pauseInHeartbeat();

    Instance b = start("b");
    b.awaitDelayed(1);
    b.runDelayed();
    awaitCommitted("job");

    a.line.resume();
    awaitOnly("job");
  }

  @ParameterizedTest(name = "the job then fails: {0}")
  @ValueSource(booleans = {false, true})
  void aJobThatIsPausedInItsTransactionCommitsOnce(boolean fails) {
    Gate running =
        hold(
            "running",
            () -> {
              if (fails) {
                throw new IllegalStateException("woke up badly");
              }
            });
    Instance a = start("a");
    a.enqueue("running");
    a.delay("waiting");
    running.awaitArrivals(1);
    a.line.pause();

    Instance b = start("b");
    b.awaitDelayed(1);
    b.runDelayed();
    awaitCommitted("waiting");
    assertThat(calls("running")).hasSize(1);

    running.open();
    a.line.resume();
    awaitOnly("running", "waiting");
  }

  @Test
  void aContainerThatIsReplacedInTheMiddleOfAJobLeavesNoRowLocked() {
    outside.execute("create table stock (id int primary key, sold int)");
    outside.execute("insert into stock values (1, 0)");
    String sell = "update stock set sold = sold + 1 where id = 1";
    Instance old = start("old");
    Gate sold = gate();
    on(
        "sale",
        call -> {
          old.jdbc.update(sell);
          sold.pass();
        });
    old.enqueue("sale");
    sold.awaitArrivals(1);
    old.line.cut();
    sold.open();
    old.die();

    Instance replacement = start("empty", NOT_LISTENING);
    replacement.jdbc.update(sell);
    on("sale", call -> replacement.jdbc.update(sell));
    replacement.listeners().start();

    awaitOnly("sale");
    assertThat(outside.queryForObject("select sold from stock", Integer.class)).isEqualTo(2);
  }

  @Test
  void attemptsAndTheirBackoffSurviveATakeover() {
    fail("job", new IllegalStateException("no stock"));
    Instance a = start("a", NO_RETRY_YET);
    a.enqueue("job");
    awaitRetry(a, "work");
    a.die();

    Instance b = start("b");
    soon()
        .until(() ->
            calls.size() > 1
                || (b.store.find(WORK).isPresent() && b.store.delays().retryCount(WORK) == 1));
    assertThat(attempts("job")).containsExactly(1);
    commit(
        b.store,
        tx -> tx.retryNow(b.store.delays().retries(WORK, 1).items().get(0).message().position()));
    b.awaitDeadLetter();

    assertThat(attempts("job")).containsExactly(1, 2, 3);
    assertThat(calls).extracting(Call::instance).containsExactly("a", "b", "b");
  }

  @Test
  void aDeadLetterOutlivesTheDiskAndRunsOnlyWhenItIsRetried() {
    fail("job", new IllegalStateException("no stock"));
    Instance a = start("a");
    a.enqueue("job");
    DeadLetter original = a.awaitDeadLetter();
    a.die();
    heal("job");

    Instance b = start("b");
    DeadLetter taken = b.awaitDeadLetter();
    b.enqueue("next");
    awaitCommitted("next");
    assertThat(taken.reason()).isEqualTo(original.reason()).contains("no stock");
    assertThat(taken.origin()).isEqualTo(WORK);
    assertThat(taken.redeliveries()).isEqualTo(original.redeliveries());
    assertThat(attempts("job")).containsExactly(1, 2, 3);

    b.retry(taken);

    awaitOnly("next", "job");
    assertThat(attempts("job")).containsExactly(1, 2, 3, 1);
  }

  @Test
  void copiesOfAStoppedDirectoryLoseAndRepeatNothing() throws IOException {
    Instance image = start("image", NOT_LISTENING);
    image.enqueue("old0", "old1", "old2");
    image.close();
    for (String copy : names("copy", 3)) {
      FileSystemUtils.copyRecursively(files.resolve("image"), files.resolve(copy));
    }

    atOnce(
        3,
        number -> {
          Instance copy = start("copy" + number);
          copy.enqueue("new" + number);
          return copy;
        });

    awaitOnly("old0", "old1", "old2", "new0", "new1", "new2");
  }
}
