package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.JobContext;
import io.levee.spring.store.QueueListener;
import io.levee.store.StoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Jobs that end in an unusual way are not repeated without limit. */
final class AttemptsTest extends RowsCase {

  static class Once extends Listeners.Base {
    @QueueListener(value = "work", attempts = 1, transactional = false)
    void mail(String job, JobContext context) {
      run(job, context);
    }
  }

  @Test
  void aJobOutsideATransactionIsCalledNoMoreOftenThanItsAttemptsInAnOutage() {
    Instance a = instance("a").listeners(Once.class).start();
    AtomicReference<Thread> worker = new AtomicReference<>();
    on(
        "mail",
        call -> {
          heal("mail");
          worker.set(Thread.currentThread());
          a.line.cut();
          a.jdbc.update("insert into done values ('sent')");
        });
    a.enqueue("mail");
    soon().until(() -> a.waiting("work") == 0 || isPausing(worker.get(), a));

    a.line.resume();

    soon().until(() -> a.waiting("work") == 0);
    assertThat(calls("mail")).hasSize(1);
    a.retry(a.awaitDeadLetter());
    awaitOnly("mail", "mail");
  }

  @Test
  void aRefusalOfTheStoreInAJobOutsideATransactionCostsAnAttempt() {
    Instance a = instance("a").listeners(Once.class).start();
    fail("mail", new StoreException(StoreException.Code.DISK_RESERVE, "The disk is full"));

    a.enqueue("mail");

    soon().until(() -> calls.size() > 1 || !a.deadLetters().isEmpty());
    assertThat(calls).hasSize(1);
    heal("mail");
    a.retry(a.awaitDeadLetter());
    awaitOnly("mail", "mail");
  }

  private static boolean isPausing(Thread worker, Instance instance) {
    return worker != null
        && instance.line.hasRefused(worker)
        && worker.getState() == Thread.State.TIMED_WAITING;
  }

  /** Each instance loses its listener, and is replaced without its disk. */
  @Test
  void aJobThatRunsOutOfMemoryDoesNotEndOneInstanceAfterAnother() {
    on(
        "huge",
        call -> {
          throw new OutOfMemoryError("Java heap space");
        });
    try (Instance producer = start("producer", NOT_LISTENING)) {
      producer.enqueue("huge");
    }
    for (String name : List.of("a", "b", "c")) {
      Instance instance = start(name);
      soon().until(() -> calls.stream().anyMatch(call -> call.instance().equals(name)));
      instance.close();
    }
    assertThat(attempts("huge")).containsExactly(1, 2, 3);

    Instance last = start("last");

    assertThat(last.awaitDeadLetter().reason()).contains("OutOfMemoryError");
    last.enqueue("next");
    awaitCommitted("next");
  }
}
