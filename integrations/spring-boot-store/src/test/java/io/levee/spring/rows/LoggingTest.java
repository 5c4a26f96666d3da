package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The log names jobs and instances as the table does. */
@ExtendWith(OutputCaptureExtension.class)
final class LoggingTest extends RowsCase {

  private String column(String name) {
    return outside.queryForObject("select distinct " + name + " from levee_jobs", String.class);
  }

  @Test
  void eachAttemptNamesTheJobAndOnlyTheFirstAndLastHaveATrace() {
    List<LogRecord> records = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("io.levee.store");
    logger.setFilter(records::add);
    try {
      Instance a = start("a");
      fail("job", new IllegalStateException("no stock"));
      a.enqueue("job");
      a.awaitDeadLetter();
    } finally {
      logger.setFilter(null);
    }

    String line =
        "Attempt %d of 3 at job %s of queue://work failed: java.lang.IllegalStateException: no"
            + " stock, trace: %s";
    String id = column("id");
    assertThat(records)
        .filteredOn(record -> record.getMessage().startsWith("Attempt"))
        .extracting(record -> record.getMessage() + ", trace: " + (record.getThrown() != null))
        .containsExactly(
            line.formatted(1, id, true), line.formatted(2, id, false), line.formatted(3, id, true));
  }

  @Test
  void theStartNamesTheOwnerAndATakeoverOverSeveralTicksIsOneLine(CapturedOutput log) {
    Instance web = start("web", NOT_LISTENING);
    web.enqueue("one");
    String owner = column("owner");

    start("worker");
    awaitCommitted("one");
    web.enqueue("two");
    awaitOnly("one", "two");

    assertThat(log.getAll())
        .contains("The jobs in %s have the owner %s".formatted(files.resolve("web"), owner))
        .containsOnlyOnce("Taking over the jobs of 'work' from the owner " + owner);
  }
}
