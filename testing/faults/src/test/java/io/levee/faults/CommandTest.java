package io.levee.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Check;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Directories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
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
    "leader-kill --archive, leader-kill has no option --archive"
  })
  void refusesABadCommandLine(String line, String message) {
    assertThat(run(Campaigns.all(), line)).isEqualTo(Command.CANNOT_RUN);
    assertThat(output.toString(UTF_8)).contains(message, "--help");
  }

  @Test
  void listsEachCampaignOnceAndDescribesIt() {
    assertThat(Campaigns.all()).extracting(Campaign::name).doesNotHaveDuplicates();
    assertThat(run(Campaigns.all(), "--help")).isEqualTo(Command.GOOD);
    assertThat(run(Campaigns.all(), "partition --help")).isEqualTo(Command.GOOD);
    assertThat(output.toString(UTF_8))
        .contains("  leader-kill  ", "Faults: [partition]", "iproute2", "default 30");
  }

  @Test
  void thePagesNameEachCampaignAndPlantedFaultAndQuoteARealRow() throws IOException {
    String readme = Files.readString(Path.of("README.md"));
    String methods = Files.readString(Path.of("campaigns.md"));

    assertThat(Campaigns.all())
        .allSatisfy(row -> assertThat(methods).contains('`' + row.name() + '`'));
    assertThat(Directories.list(Path.of("planted")))
        .allSatisfy(
            patch -> assertThat(readme).contains('`' + patch.toString().replace(".patch", "`")));
    assertThat(Files.readString(Path.of("src/main/java/io/levee/faults/Campaigns.java")))
        .containsIgnoringWhitespaces(readme.replaceAll("(?s).*```java(.*?)```.*", "$1"));
  }

  @Test
  void aRoundHealsItsFaultsInReverseOrderBeforeTheChecks() {
    assertThat(run(List.of(campaign(-1)), "test --rounds 1")).isEqualTo(Command.GOOD);

    assertThat(steps)
        .containsExactly(
            "check", "inject a", "inject b", "heal b", "heal a", "check", "end", "close");
  }

  @Test
  void aFindingEndsItsSeriesAndKeepsItsHistory() throws IOException {
    assertThat(run(List.of(campaign(3).series(2, 1, 1)), "test --jobs 1 --seed 7"))
        .isEqualTo(Command.BAD);

    String printed = output.toString(UTF_8);
    assertThat(printed)
        .contains(
            "LOST in round 3", "--seed=7", "--from=2 --rounds=4", "5 good rounds, 1 bad series");
    assertThat(steps).filteredOn("end"::equals).hasSize(2);
    Path kept = Path.of(printed.replaceAll("(?s).*kept:  (\\S+).*", "$1"));
    assertThat(kept.resolve("history.txt"))
        .content()
        .contains("FAULT round 3: a b", "LOST FINDING");
    Directories.delete(kept.getParent());
  }

  @Test
  void anUnmetPreconditionIsNoFinding() {
    Campaign<Topology> campaign = campaign(-1).needs(options -> Files.size(Path.of("no-server")));

    assertThat(run(List.of(campaign), "test")).isEqualTo(Command.CANNOT_RUN);
    assertThat(output.toString(UTF_8)).contains("cannot run", "no-server");
    assertThat(steps).isEmpty();
  }

  private int run(List<Campaign<?>> table, String line) {
    return Command.run(table, List.of(line.split(" ", -1)), new PrintStream(output, true, UTF_8));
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
