package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.DeadLetter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract on H2, and the cases in which the database makes no difference. */
@Tag("slow")
final class KeyTest extends KeyContract {

  @Test
  void aRollbackUndoesAKeyAndACancel() {
    Instance a = start("a", PATIENT);

    a.rollBack(() -> assertThat(a.queues.enqueue("work", "rolled back", LATER)).isTrue());
    assertThat(a.queues.enqueue("work", "kept", LATER)).isTrue();
    a.rollBack(() -> assertThat(a.queues.cancel("work", "key")).isTrue());

    a.runDelayed();
    awaitOnly("kept");
  }

  @Test
  void oneTransactionReplacesAJobAndCancelsItsOwn() {
    Instance a = start("a", PATIENT, NOT_LISTENING);
    a.queues.enqueue("work", "waiting", NOW);

    a.commit(() -> {
      for (String job : List.of("delayed", "due", "last")) {
        assertThat(a.queues.cancel("work", "key")).isTrue();
        assertThat(a.queues.enqueue("work", job, job.equals("delayed") ? LATER : NOW)).isTrue();
      }
    });

    assertThat(a.copies()).isOne();
    a.listeners().start();
    awaitOnly("last");
  }

  @Test
  void aKeyHoldsAcrossInstancesAndTakeovers() {
    Instance a = start("a", PATIENT);
    a.queues.enqueue("work", "first", LATER);
    a.close();
    Instance b = start("b", PATIENT);
    b.awaitDelayed(1);
    Instance c = start("c", PATIENT);

    assertThat(c.queues.enqueue("work", "second", NOW)).isFalse();
    assertThat(c.queues.cancel("work", "key")).isTrue();
    assertThat(c.queues.enqueue("work", "third", NOW)).isTrue();

    b.runDelayed();
    awaitOnly("third");
  }

  @Test
  void aTakeoverCleansUpAfterTheCancelOfAStoppedOwnersJob() {
    Instance a = start("a", PATIENT);
    a.queues.enqueue("work", "cancelled", LATER);
    a.close();
    Instance b = start("b", NOT_LISTENING);
    assertThat(b.queues.cancel("work", "key")).isTrue();

    b.listeners().start();

    soon().until(() -> outside.queryForList("select id from levee_jobs").isEmpty());
    b.enqueue("next");
    awaitOnly("next");
    assertThat(calls).hasSize(1);
  }

  /** The sweep reads one page of a backlog in each tick. */
  @Test
  void aCancelDoesNotWaitForTheSweepOfTheOwnersBacklog() {
    Instance a = start("a", NOT_LISTENING);
    Instance b = start("b", NOT_LISTENING);
    a.enqueue(names("due", 8_000));

    for (int round = 0; round < 2; round++) {
      a.queues.enqueue("work", "cancelled", LATER);
      assertThat(b.queues.cancel("work", "key")).isTrue();
      a.awaitHeartbeats(3);
      assertThat(a.delayed("work")).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"work", "mail"})
  void aJobThatWaitsForARetryKeepsItsKeyAndCanBeCancelled(String queue) {
    fail("failing", new IllegalStateException("no stock"));
    Instance a =
        instance("a")
            .listeners(Listeners.Work.class, Listeners.Mail.class)
            .with(NO_RETRY_YET)
            .start();
    a.queues.enqueue(queue, "failing", NOW);
    awaitRetry(a, queue);
    outside.update("delete from done"); // what the mail has written stays

    assertThat(a.queues.enqueue(queue, "duplicate", NOW)).isFalse();
    assertThat(a.queues.cancel(queue, "key")).isTrue();
    assertThat(a.queues.enqueue(queue, "next", NOW)).isTrue();

    awaitOnly("next");
  }

  @Test
  void aDeadLetterFreesItsKeyAndCanBeRetriedBesideTheNewJob() {
    fail("dead", new Listeners.Fatal("no stock"));
    Instance a = start("a");
    a.queues.enqueue("work", "dead", NOW);
    DeadLetter letter = a.awaitDeadLetter();
    heal("dead");

    assertThat(a.queues.cancel("work", "key")).isFalse();
    assertThat(a.queues.enqueue("work", "new", LATER)).isTrue();
    a.retry(letter);

    awaitCommitted("dead");
    assertThat(a.queues.enqueue("work", "duplicate", NOW)).isFalse();
    a.runDelayed();
    awaitOnly("dead", "new");
  }
}
