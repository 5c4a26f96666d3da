package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.levee.perf.peer.Participation;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.Work;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Everybody can do what the workloads ask of him, on a small scale; not how fast. */
class WorkloadsTest {

  private static final double SECONDS = 0.05;
  private static final long LARGEST_SETTING = 20;

  @TempDir private Path directory;

  @TestFactory
  List<DynamicTest> everyKindOfWorkRuns() throws IOException {
    Map<String, DynamicTest> tests = new LinkedHashMap<>();
    for (String name : Workload.names()) {
      for (Trial trial : Workload.named(name).trials()) {
        Path place = directory.resolve(trial.work());
        String contestant = trial.contestants().get(0);
        tests.putIfAbsent(
            trial.work(),
            dynamicTest(trial.work(), () -> work(trial, contestant, place, smallest(trial))));
      }
    }
    assertThat(tests.keySet()).hasSameElementsAs(Works.names());
    return List.copyOf(tests.values());
  }

  @TestFactory
  @Tag("slow")
  List<DynamicTest> everyContestantOfEveryWorkloadWorks() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    Set<List<Object>> seen = new HashSet<>();
    for (String name : Workload.names()) {
      for (Trial trial : Workload.named(name).trials()) {
        for (String contestant : trial.present()) {
          String title = name + " " + trial.name() + " " + contestant;
          Setting setting = smallest(trial);
          // This test closes the peer for every kind of restart.
          boolean reopens = trial.between() != Trial.Between.NOTHING;
          if (seen.add(List.of(trial.work(), reopens, contestant, setting))) {
            Path place = directory.resolve(title);
            tests.add(dynamicTest(title, () -> work(trial, contestant, place, setting)));
          }
        }
      }
    }
    return tests;
  }

  @Test
  void aDrainOfSoManyMessagesTakesThemAllHoweverShortItsTurnIs() throws Exception {
    Setting setting = new Setting(Map.of("waiting", 5_000L, "messages", 5_000L));
    try (Work drain = Works.open("drains", "levee", directory, setting)) {
      drain.prepare();
      drain.ready();

      assertThat(drain.turn(0).operations()).isEqualTo(5_000);
    }
  }

  @Test
  void whatAStoreDoesAfterItsTurnLowersTheSettledRateAlone() {
    Turn turn = new Usage(0, 0, 0, 0).tell(Done.of(600, 2, 0), 1);

    assertThat(turn.figures())
        .containsEntry("per_second", 300.0)
        .containsEntry("settled_per_second", 200.0);
  }

  private static void work(Trial trial, String contestant, Path place, Setting setting)
      throws Exception {
    if (Participation.jvmOptions(contestant).isEmpty()) {
      workHere(trial, contestant, place, setting);
    } else {
      workElsewhere(trial, contestant, place, setting);
    }
  }

  private static void workHere(Trial trial, String contestant, Path place, Setting setting)
      throws Exception {
    Work work = Works.open(trial.work(), contestant, place, setting);
    try {
      work.prepare();
      if (trial.between() == Trial.Between.NOTHING) {
        check(trial, turn(work, place));
      } else {
        work.close();
        work = Works.open(trial.work(), contestant, place, setting);
      }
      check(trial, turn(work, place));
    } finally {
      work.close();
    }
  }

  private static Turn turn(Work work, Path place) throws Exception {
    work.ready();
    Usage before = Usage.now(ProcessHandle.current(), place);
    Done done = work.turn(SECONDS);
    return Usage.now(ProcessHandle.current(), place).since(before).tell(done, 0);
  }

  /** For those who need options of the JVM. */
  private static void workElsewhere(Trial trial, String contestant, Path place, Setting setting)
      throws IOException {
    Path log = place.resolveSibling(place.getFileName() + ".log");
    try (WorkerProcess process =
        new WorkerProcess(
            trial.work(), contestant, place, setting, PeerJvms.withOptions(List.of()), log)) {
      process.prepare();
      check(trial, process.turn(SECONDS));
      check(trial, process.turn(SECONDS));
    }
  }

  private static void check(Trial trial, Turn turn) {
    assertThat(turn.figures().get(Turn.PER_SECOND)).isPositive();
    assertThat(turn.figures().keySet())
        .containsAll(trial.goals().stream().map(Goal::figure).toList());
  }

  private static Setting smallest(Trial trial) {
    List<Setting> settings = trial.settings();
    Map<String, Long> values = new LinkedHashMap<>(settings.get(settings.size() - 1).values());
    values.replaceAll(WorkloadsTest::smaller);
    return new Setting(values);
  }

  /** The options of the store have bounds of their own. */
  private static long smaller(String name, long value) {
    return name.endsWith("Bytes")
        ? value
        : name.endsWith("Seconds") ? 0 : Math.min(value, LARGEST_SETTING);
  }
}
