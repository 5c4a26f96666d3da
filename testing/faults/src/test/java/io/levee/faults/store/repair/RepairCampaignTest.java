package io.levee.faults.store.repair;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Arguments;
import io.levee.faults.Main;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Testbed;
import io.levee.faults.system.Damage.Operation;
import io.levee.faults.system.Directories;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.StoreRepair;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of the repair campaign, and repairs of the recorded format 1 stores. */
class RepairCampaignTest {

  private static final Path FIXTURES =
      Path.of("../compatibility/src/test/resources/fixtures/format-1");

  @TempDir Path work;

  @Test
  @Tag("slow")
  @Tag("harnesses")
  void aFewRoundsOnSmallStoresOfEveryShape() throws IOException, InterruptedException {
    Arguments arguments =
        new Arguments(
            Long.getLong("levee.faults.seed", 1),
            2,
            Arguments.defaultIndex(),
            OptionalInt.empty(),
            Optional.empty(),
            Optional.empty(),
            Path.of("target/bad-rounds"),
            List.of(
                new Arguments.Selection(
                    new RepairCampaign(4_000), Integer.getInteger("levee.faults.rounds", 24))));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try (Testbed testbed =
        new Testbed(
            Testbed.ownClassPath(), work, Optional.empty(), Optional.empty(), arguments.index())) {
      int status = Main.runCampaigns(testbed, arguments, new PrintStream(output, true, UTF_8));
      System.out.print(output.toString(UTF_8));
      assertThat(status).as("%s", output.toString(UTF_8)).isEqualTo(Main.GOOD);
    }
  }

  @Test
  void aKilledFormat1StoreSurvivesDamageToARedundantFile() throws IOException {
    Path store = unzip("library-killed.zip");
    long messages = repair(store).saved();
    assertThat(messages).isPositive();

    for (String file : List.of("000007.log", "000007.mirror", "MANIFEST-000006")) {
      assertLossless(new RepairFault(Operation.FLIP, Path.of(file), 50, 0x55), store, messages);
    }
    assertLossless(new RepairFault(Operation.ZERO, Path.of("000007.log"), 0, 0), store, messages);
    assertLossless(new RepairFault(Operation.DELETE, Path.of("CURRENT"), 0, 0), store, messages);
    assertLossless(new RepairFault(Operation.DELETE, Path.of("000007.log"), 0, 0), store, messages);
  }

  @Test
  void aFlipInATableIsNotCorrectedAndIsReported() throws IOException {
    Path store = unzip("library-killed.zip");

    RepairReport report =
        repair(new RepairFault(Operation.FLIP, Path.of("000005.sst"), 50, 0x55), store);

    assertThat(report.lossless()).isFalse();
    assertThat(report.damage()).singleElement().asString().startsWith("000005.sst is damaged");
    assertThat(report.saved()).isEqualTo(repair(store).saved());
  }

  @Test
  void theSearchForCopiesFindsEveryMessageInTheCommitLog() throws IOException, BadRoundException {
    Path store = work.resolve("store");
    StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(0);
    RepairSample sample =
        RepairSample.write(store, options, RepairSample.Shape.MIXED, 200, true, 1);
    for (Path name : Directories.list(store)) {
      if (name.toString().matches("\\d+\\.(log|sst)")) {
        Files.delete(store.resolve(name));
      }
    }
    BitSet messages = new BitSet();
    messages.set(0, 200);

    assertThat(RemainingCopies.count(sample, messages, store, Path.of("CURRENT"))).isEqualTo(200);
    assertThat(RemainingCopies.count(sample, messages, store, Path.of("segment-0000000001")))
        .isZero();
  }

  @Test
  void lossesInAFormat1StoreAreReported() throws IOException {
    Path store = unzip("library-closed.zip");
    long messages = repair(store).saved();

    for (String file : List.of("000009.sst", "2000000000.values")) {
      RepairReport report = repair(new RepairFault(Operation.DELETE, Path.of(file), 0, 0), store);
      assertThat(report.lossless()).as(file).isFalse();
      assertThat(report.damage()).contains(file + " is missing.");
      assertThat(report.saved()).as(file).isBetween(1L, messages);
    }
  }

  private void assertLossless(RepairFault fault, Path store, long messages) throws IOException {
    RepairReport report = repair(fault, store);
    assertThat(report.lossless()).as("%s: %s", fault, report.lines()).isTrue();
    assertThat(report.saved()).as("%s", fault).isEqualTo(messages);
  }

  private Path unzip(String name) throws IOException {
    Directories.unzip(FIXTURES.resolve(name), work.resolve("store"));
    return work.resolve("store");
  }

  private RepairReport repair(RepairFault fault, Path store) throws IOException {
    fault.apply(store, work.resolve("damaged"));
    return repair(work.resolve("damaged"));
  }

  private RepairReport repair(Path store) throws IOException {
    return StoreRepair.repair(
        store,
        Files.createTempDirectory(work, "repaired"),
        StoreOptions.DEFAULT.withDiskReserveBytes(0),
        NameResolver.NONE,
        ProgressListener.NONE);
  }
}
