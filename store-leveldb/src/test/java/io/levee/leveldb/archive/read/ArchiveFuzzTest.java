package io.levee.leveldb.archive.read;

import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.key.TimelineRecord.Commit;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import io.levee.testkit.fuzz.Mutations;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A short run of the archive's fuzz targets, and regression tests for bad files. */
class ArchiveFuzzTest {

  @TempDir Path directory;

  private final SampleArchive files = new SampleArchive().run(1, 2);

  @Test
  void readsOrRejectsMutatedFiles() {
    Mutations.run(ArchiveFileFuzzer.seeds(), 60, ArchiveFileFuzzer::fuzzerTestOneInput);
  }

  @Test
  void restoresTheRightStateOrNoneFromRenamedFiles() {
    Mutations.run(ArchiveNameFuzzer.seeds(), 15, ArchiveNameFuzzer::fuzzerTestOneInput);
  }

  @Test
  void theUnchangedSampleIsRestored() throws IOException {
    assertThat(ArchiveNameFuzzer.restoredCommits(ArchiveNameFuzzer.seeds().get(0)))
        .containsExactly(9L, 4L, 2L, 7L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"7ffffff0", "fffffffc", "0000000101", "000000010100000002ff", "00"})
  void aPieceWithImpossibleLengthsIsDamaged(String hex) throws IOException {
    byte[] piece = HexFormat.of().parseHex(hex);
    files.base(1, SampleArchive.manifest(1, piece), piece);

    assertDamaged(RestorePoint.NEWEST, "is malformed");
  }

  @Test
  void aCommitFileWithAnEarlierTimeInItsNameIsDamaged() throws IOException {
    files.base(1).commits(2, new Commit(3, 2, 2, 3), SampleArchive.commitFile(2, 3));

    assertDamaged(RestorePoint.at(Instant.ofEpochMilli(2)), "than its name says");
  }

  @Test
  void aBaseUnderAnotherCommitsNameIsDamaged() throws IOException {
    byte[] piece = SampleArchive.piece(5);
    files.base(1, SampleArchive.manifest(5, piece), piece);

    assertDamaged(RestorePoint.ofCommit(1), "than its name says");
  }

  @Test
  void aKeyOfTheEngineIsNotRestored() throws IOException {
    byte[] key = "\0\0\0\0\0\0\0\0levee\1".getBytes(ISO_8859_1);
    byte[] piece = ByteBuffer.allocate(8 + key.length).putInt(key.length).put(key).array();
    Path archive =
        files
            .base(1, SampleArchive.manifest(1, piece), piece)
            .writeTo(directory.resolve("archive"));

    assertRestoreRefused(archive, RestorePoint.NEWEST, "reserved");
  }

  /** Opening a pipe blocks until another process writes to it. */
  @Test
  @EnabledOnOs(OS.LINUX)
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPipeIsNeitherReadNorListed() throws IOException {
    Path archive = files.base(1).commits(2, 3).commits(4, 5).writeTo(directory);
    Path commits = archive.resolve(List.copyOf(files.files.keySet()).get(2));
    Files.delete(commits);
    Launcher.of("mkfifo", "" + commits, commits.getParent() + "-pipe").run();

    assertThat(StoreArchive.verify(archive, ProgressListener.NONE).faults())
        .singleElement()
        .asString()
        .contains("no file holds commits 2 to 3");
  }

  private void assertDamaged(RestorePoint point, String words) throws IOException {
    Path archive = files.writeTo(directory.resolve("archive"));
    assertThat(StoreArchive.verify(archive, ProgressListener.NONE).faults())
        .anyMatch(fault -> fault.contains(words));
    assertRestoreRefused(archive, point, words);
  }

  private void assertRestoreRefused(Path archive, RestorePoint point, String words) {
    Path restored = directory.resolve("restored");
    StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(0);
    assertCode(
            StoreException.Code.CORRUPT,
            () -> StoreArchive.restore(archive, restored, point, options, ProgressListener.NONE))
        .hasMessageContaining(words);
    assertThat(restored).doesNotExist();
  }
}
