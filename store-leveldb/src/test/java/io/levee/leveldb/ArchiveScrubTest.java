package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scrubber's pass over the archive. */
final class ArchiveScrubTest extends ArchiveCase {

  private Scrubber scrubber() {
    return store.scrubber().orElseThrow();
  }

  private Path archiveACommit() throws Exception {
    send(1);
    archived();
    List<Path> files = archiveFiles(".commits");
    return files.get(files.size() - 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"commits", "manifest", "piece"})
  void damageIsReportedAndANewBaseFollows(String kind) throws Exception {
    start(live);
    Path commits = archiveACommit();
    Path manifest = archiveFiles(".base").get(0);
    Path pieces =
        manifest.resolveSibling("base-" + manifest.getFileName().toString().substring(0, 12));
    Path named = kind.equals("commits") ? commits : manifest;
    Path file = kind.equals("piece") ? largestIn(pieces, "") : named;
    assertThat(scrubber().startPass().get().findings()).isEmpty();
    flipMiddleByte(file);

    ScrubStatus found = scrubber().startPass().get();

    assertThat(found.archiveDamageCount()).isEqualTo(1);
    assertThat(found.liveDamageCount() + found.deadDamageCount()).isZero();
    assertThat(found.findings().get(0).message()).contains(file.toString());
    assertReplays(archived());
    assertThat(status().gaps()).isEqualTo(1);
    close();
    start(live);
    assertThat(scrubber().status().findings()).map(ScrubFinding::file).containsExactly(named);
    Files.delete(named);
    assertThat(scrubber().startPass().get().findings()).isEmpty();
  }

  @Test
  void theNextOpeningWritesTheBaseThatWasStillDue() throws Exception {
    start(live);
    flipMiddleByte(archiveACommit());
    close();
    // This reserve keeps the archive from writing.
    open(live, options().withDiskReserveBytes(Files.getFileStore(root).getUsableSpace() / 4 * 3));
    scrubber().startPass().get();
    assertThat(status().restorable()).isFalse();
    store.close();
    start(live);

    assertReplays(RestorePoint.NEWEST);
  }

  @Test
  void aDeletedCommitFileLeadsToANewBase() throws Exception {
    start(live);
    Files.delete(archiveACommit());
    scrubber().startPass().get();

    assertReplays(archived());
    assertThat(status().gaps()).isEqualTo(1);
  }

  @Test
  void aPassReadsTheArchiveAtItsRate() throws Exception {
    start(live);
    churn(MIB);
    close();
    open(live, options().withScrubBytesPerSecond(4 * MIB));
    long began = System.nanoTime();

    assertThat(scrubber().startPass().get().bytesRead()).isGreaterThan(MIB);
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(200));
  }
}
