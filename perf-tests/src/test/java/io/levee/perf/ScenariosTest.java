package io.levee.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every scenario completes and reports its metrics, but not the values. */
@Tag("slow")
@Tag("harnesses")
class ScenariosTest {

  @TempDir private Path directory;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "head-latency --pairs=500 --depth=10 --reads=50, head_after_p99 head_reopened_p99",
    "backup-pause --messages=100 --writers=1 --idle-seconds=0,"
        + " other_process_full_longest_commit own_process_incremental_longest_commit",
    "reclaim --messages=500 --depth=10 --keep-one-in=50 --within=0 --reopen, disk_at_the_end",
    "isolation --browsed=500 --stalled=2 --depth=20 --stale=500 --seconds=1,"
        + " stalled_rate_kept callers_without_reply browse_shown",
    "work-queue --messages=100 --backlog=2000 --rounds=1,"
        + " queue_workers_to_senders queue_deep_to_shallow",
    "delayed-jobs --heap=64m --delayed=2000 --retries=50 --messages=50 --rounds=1,"
        + " delayed_slowdown retries_heap due_admitted"
  })
  void reportsItsMetrics(String command, String metrics) throws IOException {
    Path json = directory.resolve("figures.json");
    List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
    arguments.add("--json=" + json);

    int status = Main.run(arguments.toArray(String[]::new));

    assertThat(status).isIn(0, Scenario.NOT_HELD);
    assertThat(Files.readString(json)).contains(metrics.split(" "));
  }
}
