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
  void flatHeapMeasuresInAProcessOfItsOwn() throws IOException {
    Path json = directory.resolve("figures.json");

    assertThat(Main.run("flat-heap", "--messages=200", "--heap=64m", "--json=" + json)).isZero();

    assertThat(json).content().contains("heap_at_20\"", "heap_at_200\"", "\"drained\": 200.0");
  }

  @Test
  void branchesAreOpenedAndListed() throws IOException {
    String figures =
        run("branches", "--here", "--branches=250", "--page=100", "--threads=8", "--rounds=1");

    assertThat(figures)
        .contains("branches_open_to_empty", "branches_open_max", "branches_page_max");
  }

  @Test
  void durableSubscriptionsAreComparedWithOne() throws IOException {
    String figures =
        run("durable-subscriptions", "--subscriptions=20", "--messages=50", "--rounds=1");

    assertThat(figures).contains("subscription_heap", "publish_many_to_one", "disk_many_to_one");
  }

  @Test
  void topicsAreWorkedOnWithMuchInThem() throws IOException {
    String figures = run("topics", "--backlog=12000", "--operations=100", "--rounds=1");

    assertThat(figures).contains("topic_read_with_backlog", "topic_poll_and_ack_with_width");
  }

  @Test
  void queueWorkersAreComparedWithSendersAndOnADeepQueue() throws IOException {
    String figures = run("work-queue", "--messages=100", "--backlog=2000", "--rounds=1");

    assertThat(figures).contains("queue_workers_to_senders", "queue_deep_to_shallow");
  }

  @Test
  void readyJobsAreMeasuredBesideDelayedOnes() throws IOException {
    String figures =
        run(
            "delayed-jobs",
            "--here",
            "--delayed=2000",
            "--retries=50",
            "--messages=50",
            "--rounds=1");

    assertThat(figures).contains("delayed_slowdown", "retries_heap", "due_admitted");
  }

  @Test
  void queueWorkersAreComparedWithTheRecordedRelease() throws IOException {
    String figures =
        run(
            "worker-rate",
            "--baseline=../testing/compatibility/src/test/resources/jars/6d14cc1",
            "--messages=50",
            "--rounds=2");

    assertThat(figures).contains("worker_rate_to_baseline");
  }

  @Test
  void aBrokerWithManyQueuesIsStarted() throws IOException {
    String figures = run("many-queues", "--queues=30", "--messages=2", "--rounds=1");

    assertThat(figures).contains("queues_start_max");
  }

  @Test
  void nothingIsLostWhileABrokerIsStoppedAndStarted() throws IOException {
    String figures = run("broker-restarts", "--restarts=3", "--clients=4", "--up=0.2");

    assertThat(figures)
        .contains("\"lost\": 0.0", "\"dead_lettered\": 0.0", "\"left\": 0.0")
        .contains("\"received_twice\": 0.0");
  }

  @Test
  void anXaTransactionIsRecoveredAfterACrash() throws IOException {
    String figures = run("xa-crashes", "--rig=store", "--rounds=1", "--seed=4");

    assertThat(figures).contains("\"xa_crash_rounds\": 1.0", "\"xa_crash_rounds_failed\": 0.0");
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

  @Test
  void largeTransaction() throws Exception {
    assertThat(run("large-transaction", "--messages=30", "--heap=96m"))
        .contains("\"stored\": 30.0", "extra_heap");
  }
}
