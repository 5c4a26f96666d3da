package io.levee.leveldb.engine.index.format;

import static io.levee.testkit.contract.ErrorCodes.assertCode;

import io.levee.engine.EngineException;
import io.levee.testkit.fuzz.Mutations;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** A short run of the fuzz targets for LevelDB's files, and regression tests for their findings. */
class IndexFuzzTest {

  @Test
  void readsOrRejectsMutatedBlocks() {
    Mutations.run(BlockFuzzer.seeds(), 300, BlockFuzzer::fuzzerTestOneInput);
  }

  @Test
  void readsOrRejectsMutatedLogs() {
    Mutations.run(WalFuzzer.seeds(), 50, WalFuzzer::fuzzerTestOneInput);
  }

  @Test
  void readsOrRejectsMutatedManifests() {
    Mutations.run(ManifestFuzzer.seeds(), 50, ManifestFuzzer::fuzzerTestOneInput);
  }

  @Test
  void aNegativeLengthInAManifestIsCorrupt() {
    assertCorruptEdit("01" + "ffffffffffffffffff01");
    assertCorruptEdit("01" + "80808080808080808001");
  }

  @Test
  void anImpossibleLevelInAManifestIsCorrupt() {
    assertCorruptEdit("07" + "8080808010" + "05640000");
    assertCorruptEdit("07" + "07" + "05640000");
  }

  private static void assertCorruptEdit(String hex) {
    byte[] nextFile = {3, 4};
    assertCode(
        EngineException.Code.CORRUPT,
        () -> ManifestFuzzer.read(nextFile, HexFormat.of().parseHex(hex)));
  }
}
