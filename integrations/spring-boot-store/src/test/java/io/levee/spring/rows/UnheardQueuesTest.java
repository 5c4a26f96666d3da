package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The warning about jobs that nothing listens to. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
final class UnheardQueuesTest extends RowsCase {

  private static final String WARNING = "has a listener for the queue";

  @Test
  void aMistypedQueueIsNamedOnceAndTheWayOutWorks(CapturedOutput log) {
    Instance a = start("a");

    a.queues.enqueue("wrok", "mistyped");

    soon().until(() -> log.getAll().contains(WARNING + " 'wrok'"));
    a.awaitHeartbeats(10);
    assertThat(log.getAll()).containsOnlyOnce(WARNING).contains("Did you mean 'work'?");
    outside.update("update levee_jobs set queue = 'work' where queue = 'wrok'");
    awaitOnly("mistyped");
  }

  @Test
  void soIsOneWhoseOwnerIsGone(CapturedOutput log) {
    Instance a = start("a", PATIENT);
    a.queues.enqueue("other", "early");
    a.close();

    start("b");

    soon().until(() -> log.getAll().contains(WARNING + " 'other'"));
    instance("c").listeners(Listeners.Other.class).start();
    awaitOnly("early");
  }

  @Test
  void aListenerThatIsNotStartedOrAJobThatIsNotDueIsNoCause(CapturedOutput log) {
    Instance b = start("b", NOT_LISTENING, "levee.jobs.takeover-after=1s");
    instance("c")
        .listeners(Listeners.Other.class)
        .with(NOT_LISTENING, "levee.jobs.takeover-after=1s")
        .start();

    b.enqueue("declared here");
    b.queues.enqueue("other", "declared elsewhere");
    b.queues.enqueueAfter("later", "not due", Duration.ofDays(1));
    b.queues.enqueue("zzz", "unheard");

    soon().until(() -> log.getAll().split(WARNING + " 'zzz'", -1).length == 3); // by b and c
    assertThat(log.getAll().split(WARNING, -1)).hasSize(3);
  }
}
