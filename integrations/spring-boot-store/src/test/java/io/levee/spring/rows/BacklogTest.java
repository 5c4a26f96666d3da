package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.JobOptions;
import io.levee.store.MessageStore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Behind a backlog, neither an enqueue nor a worker waits for the store. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
final class BacklogTest extends RowsCase {

  private static final String[] BACKLOG = names("old", 300);

  private static String[] backlogAnd(String... more) {
    return Stream.concat(Stream.of(BACKLOG), Stream.of(more)).toArray(String[]::new);
  }

  @Test
  void eachJobRunsOnceWithoutTheReconciler() {
    Instance a = start("a", NOT_LISTENING, PATIENT);
    a.enqueue(BACKLOG);
    String[] later = names("new", 300);

    atOnce(
        3,
        sender -> {
          for (int job = sender; job < later.length; job += 3) {
            a.enqueue(later[job]);
          }
          return sender;
        });
    a.listeners().start();

    awaitOnly(backlogAnd(later));
    assertThat(calls).hasSize(BACKLOG.length + later.length);
  }

  @Test
  void aCancelDoesNotOvertakeItsEnqueue() {
    Instance a = start("a", NOT_LISTENING, PATIENT);
    a.enqueue(BACKLOG);

    for (String job : names("cancelled", 20)) {
      a.queues.enqueue("work", job, JobOptions.DEFAULT.withKey(job));
      assertThat(a.queues.cancel("work", job)).isTrue();
    }

    a.store.flush();
    assertThat(a.waiting("work")).isEqualTo(BACKLOG.length);
  }

  @Test
  void aStopKeepsTheLastCopies() {
    Instance a = start("a", NOT_LISTENING, PATIENT);
    a.enqueue(BACKLOG);

    a.enqueue("last");
    a.close();

    try (MessageStore store = openStore("a")) {
      assertThat(store.find(WORK).orElseThrow().messageCount()).isEqualTo(BACKLOG.length + 1);
    }
  }

  @Test
  void aCopyThatTheStoreRefusesIsReportedAndMadeLater(CapturedOutput log) {
    try (Instance a = start("a", NOT_LISTENING)) {
      a.enqueue(BACKLOG);
    }

    long reserve = files.toFile().getUsableSpace() * 3 / 2; // its floor is still free
    try (Instance full = start("a", NOT_LISTENING, "levee.disk-reserve=" + reserve)) {
      full.enqueue("refused");
      soon().until(() -> log.getAll().contains("The store does not take new jobs"));
    }

    start("a");
    awaitOnly(backlogAnd("refused"));
  }
}
