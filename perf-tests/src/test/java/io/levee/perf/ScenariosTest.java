package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every scenario completes and reports its metrics, but not the values. */
@Tag("slow")
@Tag("harnesses")
class ScenariosTest {

  @TempDir private Path directory;

  @Test
  void headLatencyReadsBeforeAndAfterReopening() throws IOException {
    String figures = run("head-latency", "--pairs=500", "--depth=10", "--reads=50");

    assertThat(figures).contains("head_after_p99", "head_reopened_p99");
  }

  @Test
  void backupPauseMeasuresBackupsByThisAndAnotherProcess() throws IOException {
    String figures = run("backup-pause", "--messages=100", "--writers=1", "--idle-seconds=0");

    assertThat(figures)
        .contains("other_process_full_longest_commit", "own_process_incremental_longest_commit");
  }

  @Test
  void reclaimWatchesTheDisk() throws IOException {
    String figures =
        run(
            "reclaim",
            "--messages=500",
            "--depth=10",
            "--keep-one-in=50",
            "--within=0",
            "--reopen");

    assertThat(figures).contains("disk_at_the_end");
  }

  @Test
  void queueWorkersAreComparedWithSendersAndOnADeepQueue() throws IOException {
    String figures = run("work-queue", "--messages=100", "--backlog=2000", "--rounds=1");

    assertThat(figures).contains("queue_workers_to_senders", "queue_deep_to_shallow");
  }

  @Test
  void readyJobsAreMeasuredBesideDelayedOnesInAProcessOfTheirOwn() throws IOException {
    String figures =
        run(
            "delayed-jobs",
            "--heap=64m",
            "--delayed=2000",
            "--retries=50",
            "--messages=50",
            "--rounds=1");

    assertThat(figures).contains("delayed_slowdown", "retries_heap", "due_admitted");
  }

  /** Runs a scenario and returns its metrics. */
  private String run(String... scenario) throws IOException {
    Path json = directory.resolve("figures.json");
    List<String> arguments = new ArrayList<>(List.of(scenario));
    arguments.add("--json=" + json);

    int status = Main.run(arguments.toArray(String[]::new));

    assertThat(status).isIn(0, Scenario.NOT_HELD);
    return Files.readString(json);
  }
}
