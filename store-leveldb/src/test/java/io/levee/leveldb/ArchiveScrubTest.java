package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.archive.RestorePoint;
import io.levee.leveldb.engine.log.ArchiveScrub;
import io.levee.store.ScrubFinding;
import io.levee.store.ScrubStatus;
import io.levee.store.Scrubber;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scrubber's pass over the archive. */
final class ArchiveScrubTest extends ArchiveCase {

  private static final class HangingArchive implements ArchiveScrub {
    final CompletableFuture<Void> entered = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();
    final AtomicInteger finished = new AtomicInteger();

    @Override
    public void verify(long lastCommit, Observer observer) {
      entered.complete(null);
      requirePresent();
      observer.read(1);
      finished.incrementAndGet();
    }

    @Override
    public void requirePresent() {
      released.join();
    }
  }

  private Scrubber scrubber() {
    return store.scrubber().orElseThrow();
  }

  private Path archiveACommit() throws Exception {
    send(1);
    archived();
    List<Path> files = archiveFiles(".commits");
    return files.getLast();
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
  void theStoreIsScrubbedWhileTheArchiveHangs() throws Exception {
    open(live, OPTIONS);
    HangingArchive hanging = new HangingArchive();
    engine.service(ArchiveScrub.Host.class).orElseThrow().attach(hanging);
    CompletableFuture<ScrubStatus> first = scrubber().startPass();
    hanging.entered.get();
    CompletableFuture<ScrubStatus> second = scrubber().startPass();

    await().until(() -> scrubber().status().passes() == 2);
    assertThat(scrubber().status().running()).isTrue();
    assertThat(first).isNotDone();
    hanging.released.complete(null);
    assertThat(second.get().running()).isFalse();
    assertThat(hanging.finished).hasValue(2);
  }

  @Test
  void aFormerLeaderStopsReadingTheArchive() throws Exception {
    open(live, OPTIONS);
    HangingArchive hanging = new HangingArchive();
    ArchiveScrub.Host host = engine.service(ArchiveScrub.Host.class).orElseThrow();
    host.attach(hanging);
    CompletableFuture<ScrubStatus> pass = scrubber().startPass();
    hanging.entered.get();
    host.detach(hanging);
    hanging.released.complete(null);

    pass.get();
    assertThat(hanging.finished).hasValue(0);
    host.attach(hanging);
    scrubber().startPass().get();
    assertThat(hanging.finished).hasValue(1);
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
