package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.levee.perf.peer.BrokerMode;
import io.levee.perf.peer.BrokerPeer;
import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.QueuePolicy;
import io.levee.perf.result.Setting;
import io.levee.perf.result.Turn;
import io.levee.perf.work.Done;
import io.levee.perf.work.Work;
import io.levee.perf.work.Works;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks on a small scale that every peer can run its workloads. Speed is not checked. */
@Tag("slow")
@Tag("harnesses")
class WorkloadsTest {

  private static final double SECONDS = 0.05;
  private static final long LARGEST_SETTING = 20;

  /** Enough to run concurrently; each further client costs a connection and adds no code path. */
  private static final long CLIENTS = 2;

  @TempDir private Path directory;

  /** One peer in one trial, scaled down. */
  private record Case(String title, Trial trial, String peer, Setting setting, boolean stock) {}

  @TestFactory
  List<DynamicTest> everyKindOfWorkRuns() throws IOException {
    Map<String, Case> first = firstOfEachKind(distinctCases());
    assertThat(first.keySet()).hasSameElementsAs(Works.names());
    return tests(first.values());
  }

  /** The cases that {@link #everyKindOfWorkRuns} leaves. */
  @TestFactory
  List<DynamicTest> everyContestantOfEveryWorkloadWorks() throws IOException {
    List<Case> cases = distinctCases();
    cases.removeAll(firstOfEachKind(cases).values());
    return tests(cases);
  }

  private static List<Case> distinctCases() throws IOException {
    Map<List<Object>, Case> cases = new LinkedHashMap<>();
    for (String name : Workload.names()) {
      Workload workload = Workload.named(name);
      for (Trial trial : workload.trials()) {
        Setting setting = smallest(trial);
        // This test closes the peer for every kind of restart.
        boolean reopens = trial.between() != Trial.Between.NOTHING;
        for (String peer : trial.contestants().stream().map(Trial::implementation).toList()) {
          String title = name + " " + trial.name() + " " + peer;
          boolean stock = workload.stockBrokers() && !peer.equals(Works.DISK_LIMIT);
          cases.putIfAbsent(
              List.of(trial.work(), reopens, peer, setting),
              new Case(title, trial, peer, setting, stock));
        }
      }
    }
    return new ArrayList<>(cases.values());
  }

  private static Map<String, Case> firstOfEachKind(List<Case> cases) {
    Map<String, Case> first = new LinkedHashMap<>();
    cases.forEach(each -> first.putIfAbsent(each.trial().work(), each));
    return first;
  }

  private List<DynamicTest> tests(Collection<Case> cases) {
    return cases.stream()
        .map(each -> dynamicTest(each.title(), () -> work(each, directory.resolve(each.title()))))
        .toList();
  }

  @Test
  void whatAStoreDoesAfterItsTurnLowersTheSettledRateAlone() {
    Turn turn = new Usage(0, 0, 0, 0).toTurn(Done.of(600, 2, 0), 1);

    assertThat(turn.figures())
        .containsEntry("per_second", 300.0)
        .containsEntry("settled_per_second", 200.0);
  }

  private static void work(Case each, Path place) throws Exception {
    if (each.stock()) {
      workRemotely(each.trial(), each.peer(), place, each.setting());
    } else {
      workHere(each.trial(), each.peer(), place, each.setting());
    }
  }

  /** The clients know only the address of the stock broker, which saves a JVM by running here. */
  private static void workRemotely(Trial trial, String peer, Path place, Setting setting)
      throws Exception {
    try (BrokerPeer broker = BrokerPeers.open(peer, place, BrokerMode.STOCK, QueuePolicy.DEFAULT);
        Work work =
            Works.openRemote(trial.work(), peer, place, setting, broker.address(), "orders")) {
      work.prepare();
      check(trial, turn(work, place));
      check(trial, turn(work, place));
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
    return Usage.now(ProcessHandle.current(), place).since(before).toTurn(done, 0);
  }

  private static void check(Trial trial, Turn turn) {
    assertThat(turn.figures().get(Turn.PER_SECOND)).isPositive();
    assertThat(turn.figures().keySet())
        .containsAll(trial.goals().stream().map(Goal::figure).toList());
  }

  private static Setting smallest(Trial trial) {
    List<Setting> settings = trial.settings();
    Map<String, Long> values = new LinkedHashMap<>(settings.getLast().values());
    if (trial.work().equals("sends")) {
      values.putIfAbsent("consumers", 1L); // the default, so that equal cases are recognized
    }
    if (trial.work().equals("restarts")) {
      values.put("traffic", LARGEST_SETTING);
    }
    values.replaceAll(WorkloadsTest::smaller);
    return new Setting(values);
  }

  /** The options of the store have bounds of their own. */
  private static long smaller(String name, long value) {
    if (Set.of("threads", "consumers", "subscriptions").contains(name)) {
      return value == 0 ? 0 : CLIENTS;
    }
    return name.endsWith("Bytes")
        ? value
        : name.endsWith("Seconds") ? 0 : Math.min(value, LARGEST_SETTING);
  }
}
