package io.levee.faults;

import static io.levee.faults.ShortCampaign.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.embedded.child.Confirmation;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Check;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTest {

  private final List<String> steps = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "leader-kil, There is no campaign leader-kil",
    "leader-kill --rounds 0, --rounds needs N>0",
    "leader-kill --seed, --seed needs N",
    "leader-kill --keep=yes, --keep needs no value",
    "leader-kill --index other, --index needs leveldb|rocksdb",
    "leader-kill --rounds 5 --from 5, --from must be below the 5 rounds",
    "leader-kill --only pause, leader-kill has no fault pause",
    "leader-kill --archive, leader-kill has no option --archive",
    "exactly-once --topology=ring, --topology needs",
    "consumer-xa-events --database=h2, postgresql|mariadb",
    "consumer-xa-events --outside-xa, has no option"
  })
  void refusesABadCommandLine(String line, String message) {
    assertThat(run(Campaigns.all(), Command.CANNOT_RUN, line)).contains(message, "--help");
  }

  @Test
  void listsEachCampaignOnceAndDescribesIt() {
    assertThat(Campaigns.all()).extracting(Campaign::name).doesNotHaveDuplicates();
    assertThat(run("--help")).contains("  leader-kill  ");
    assertThat(run("partition --help")).contains("Faults: [partition]", "iproute2", "default 30");
  }

  @Test
  void thePagesNameEachCampaignAndPlantedFaultAndQuoteARealRow() throws IOException {
    String readme = Files.readString(Path.of("README.md"));
    String methods = Files.readString(Path.of("campaigns.md"));

    assertThat(Campaigns.all())
        .allSatisfy(row -> assertThat(methods).contains('`' + row.name() + '`'));
    List<String> planted =
        new ArrayList<>(
            Directories.list(Path.of("planted")).stream()
                .map(patch -> patch.toString().replace(".patch", ""))
                .toList());
    for (Confirmation each : Confirmation.values()) {
      String kind = Fault.label(each);
      assertThat(methods).contains('`' + kind + '`');
      assertThat(planted.remove("unsynced-" + kind)).as("a planted fault for %s", kind).isTrue();
    }
    assertThat(planted).allSatisfy(name -> assertThat(readme).contains('`' + name + '`'));
    assertThat(Files.readString(Path.of("src/main/java/io/levee/faults/Campaigns.java")))
        .containsIgnoringWhitespaces(readme.replaceAll("(?s).*```java(.*?)```.*", "$1"));
  }

  @Test
  void aRoundHealsItsFaultsInReverseOrderBeforeTheChecks() {
    run(List.of(campaign(-1)), Command.GOOD, "test --rounds 1");

    assertThat(steps)
        .containsExactly(
            "check", "inject a", "inject b", "heal b", "heal a", "check", "end", "close");
  }

  @Test
  void aFindingEndsItsSeriesAndKeepsItsHistory() throws IOException {
    String printed =
        run(List.of(campaign(3).series(2, 1, 1)), Command.BAD, "test --jobs 1 --seed 7");
    assertThat(printed)
        .contains("LOST in round 3", "--from=2 --rounds=4", "5 good rounds, 1 bad series")
        .containsPattern("round 2: a b, \\S+ s\\R +round 3: a b, \\S+ s, bad")
        .containsPattern("rerun: .*--seed=7");
    assertThat(steps).filteredOn("end"::equals).hasSize(2);
    Path kept = kept(printed);
    assertThat(kept.resolve("history.txt"))
        .content()
        .contains("FAULT round 3: a b", "LOST FINDING");
    Directories.delete(kept.getParent());
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 1"})
  void aWorkloadCanAskForTheLastChecksOfABadSeries(boolean asks, int ends) throws IOException {
    Campaign<Topology> campaign = campaign(0).workload((run, _) -> new Losing(run, asks));
    String printed = run(List.of(campaign), Command.BAD, "test --rounds 1");

    assertThat(printed.contains("LOST at the end")).isEqualTo(asks);
    assertThat(printed).contains("rounds: bad=1");
    assertThat(steps).filteredOn("end"::equals).hasSize(ends);
    Directories.delete(kept(printed).getParent());
  }

  @Test
  void aFindingAtTheEndCountsAgainstTheLastRound() throws IOException {
    Campaign<Topology> campaign = campaign(-1).workload((run, _) -> new Losing(run, false));
    String printed = run(List.of(campaign), Command.BAD, "test --rounds 3");

    assertThat(printed).contains("2 good rounds, 1 bad series");
    Directories.delete(kept(printed).getParent());
  }

  @Test
  void anInterruptedRunSaysHowToGoOn() throws IOException {
    Thread main = Thread.currentThread();
    Check<Topology> interruptsSecondSeries =
        (run, _) -> {
          if (run.number() == 1) {
            main.interrupt();
            Thread.sleep(Run.LIMIT.toMillis());
          }
        };
    Campaign<Topology> campaign = campaign(-1).series(2, 1, 1).checks(interruptsSecondSeries);
    String printed = run(List.of(campaign), Command.CANNOT_RUN, "test --seed 7 --from 1 --jobs 1");

    assertThat(printed)
        .contains(
            "go on: scripts/campaign test --seed=7 --from=2 --jobs=1 --rounds=6",
            "test: interrupted");
    Directories.delete(kept(printed));
  }

  @Test
  void aRunThatInjectsNothingIsNoSuccess() {
    Campaign<Topology> campaign = campaign(-1).plan((round, faults, random) -> List.of());

    assertThat(run(List.of(campaign), Command.CANNOT_RUN, "test")).contains("No round had a fault");
  }

  private static Path kept(String printed) {
    return Path.of(printed.replaceAll("(?s).*kept:  (\\S+).*", "$1"));
  }

  private record Losing(Run run, boolean finishesAfterFailure) implements Workload {
    @Override
    public void start() {}

    @Override
    public void finish() {
      run.history().report(Finding.LOST, "at the end");
    }
  }

  @Test
  void anUnmetPreconditionIsNoFinding() {
    Campaign<Topology> campaign = campaign(-1).needs(options -> Files.size(Path.of("no-server")));

    assertThat(run(List.of(campaign), Command.CANNOT_RUN, "test"))
        .contains("cannot run", "no-server");
    assertThat(steps).isEmpty();
  }

  private record Recorded(String name, List<String> steps, int badRound)
      implements Fault<Topology> {
    @Override
    public Heal inject(Round<? extends Topology> round) {
      steps.add("inject " + name);
      if (round.number() == badRound) {
        round.run().history().report(Finding.LOST, "in round " + badRound);
      }
      return () -> steps.add("heal " + name);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private Campaign<Topology> campaign(int badRound) {
    Topology topology =
        new Topology() {
          @Override
          public void close() {
            steps.add("close");
          }
        };
    return new Campaign<>("test", 6, "records its steps", run -> topology)
        .faults(new Recorded("a", steps, badRound), new Recorded("b", steps, -1))
        .plan((round, faults, random) -> faults)
        .checks(
            new Check<Topology>() {
              @Override
              public void afterRound(Run run, Topology unused) {
                steps.add("check");
              }

              @Override
              public void atEnd(Run run, Topology unused) {
                steps.add("end");
              }
            });
  }
}
