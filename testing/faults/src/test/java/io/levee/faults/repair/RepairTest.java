package io.levee.faults.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.ShortCampaign;
import io.levee.faults.repair.Repair.RemainingCopies;
import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.StoreRepair;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of the repair campaign, and repairs of the recorded format 1 stores. */
class RepairTest {

  private static final Path FIXTURES =
      Path.of("../compatibility/src/test/resources/fixtures/format-1");

  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT.withDiskReserveBytes(0);

  @TempDir Path work;

  @Test
  @Tag("slow")
  @Tag("harnesses")
  void aFewRoundsOnSmallStoresOfEveryShape() throws Exception {
    int rounds = Integer.getInteger("levee.faults.rounds", 24);

    assertThat(ShortCampaign.runScript("repair --messages=4000 --rounds=" + rounds))
        .contains(rounds + " good rounds");
  }

  @Test
  void aKilledFormat1StoreSurvivesDamageToARedundantFile() throws IOException {
    Path store = unzip("library-killed.zip");
    long messages = repair(store).saved();
    assertThat(messages).isPositive();

    for (String file : List.of("000007.log", "000007.mirror", "MANIFEST-000006")) {
      assertLossless(Repair.FLIP, file, store, messages);
    }
    assertLossless(Repair.ZERO, "000007.log", store, messages);
    assertLossless(Repair.DELETE, "CURRENT", store, messages);
    assertLossless(Repair.DELETE, "000007.log", store, messages);
  }

  @Test
  void aFlipInATableIsNotCorrectedAndIsReported() throws IOException {
    Path store = unzip("library-killed.zip");

    RepairReport report = repair(Repair.FLIP, "000005.sst", store);

    assertThat(report.lossless()).isFalse();
    assertThat(report.damage()).singleElement().asString().startsWith("000005.sst is damaged");
    assertThat(report.saved()).isEqualTo(repair(store).saved());
  }

  @Test
  void theSearchForCopiesFindsEveryMessageInTheCommitLog() throws IOException {
    Path store = work.resolve("store");
    RepairSample sample = new RepairSample(store, OPTIONS, RepairSample.Shape.MIXED, true);
    sample.write(200, new SplittableRandom(1));
    // Also the links in levee.retained, which hold what the index has written by now.
    for (Path name : Directories.list(store)) {
      if (name.getFileName().toString().matches("\\d+\\.(log|sst)")) {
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
      RepairReport report = repair(Repair.DELETE, file, store);
      assertThat(report.lossless()).as(file).isFalse();
      assertThat(report.damage()).contains(file + " is missing.");
      assertThat(report.saved()).as(file).isBetween(1L, messages);
    }
  }

  private void assertLossless(Repair fault, String file, Path store, long messages)
      throws IOException {
    RepairReport report = repair(fault, file, store);
    assertThat(report.lossless()).as("%s %s: %s", fault, file, report.lines()).isTrue();
    assertThat(report.saved()).as("%s %s", fault, file).isEqualTo(messages);
  }

  private Path unzip(String name) throws IOException {
    Directories.unzip(FIXTURES.resolve(name), work.resolve("store"));
    return work.resolve("store");
  }

  private RepairReport repair(Repair fault, String file, Path store) throws IOException {
    Repair.link(store, work.resolve("damaged"), Path.of(file));
    for (Damage damage : fault.at(Path.of(file), (int) Files.size(store.resolve(file)), 50, 0x55)) {
      damage.applyTo(work.resolve("damaged"));
    }
    return repair(work.resolve("damaged"));
  }

  private RepairReport repair(Path store) throws IOException {
    Path target = Files.createTempDirectory(work, "repaired");
    return StoreRepair.repair(store, target, OPTIONS, NameResolver.NONE, ProgressListener.NONE);
  }
}
