package io.levee.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.Resources;
import io.levee.compatibility.fixture.Fixture;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveReport;
import io.levee.leveldb.archive.RestorePoint;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.StoreTransaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** 1.0.0 knows no archive, and must still work on a store that has had one. */
@Tag("slow")
final class ArchiveDowngradeTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  void theBaselineWritesAndChecksTheStoreAndItsCommitsBecomeAGap() throws Exception {
    Release old = Release.recorded(Resources.path("jars/e8ec430"), directory.resolve("launcher"));
    Path home = directory.resolve("data");
    Path archive = directory.resolve("archive");
    StoreOptions options = Fixture.OPTIONS.withArchive(archive);
    long archived;
    try (LevelDbMessageStore store = LevelDbMessageStore.open(home, options)) {
      store.declare(ORDERS);
      StoreTransaction send = store.begin();
      send.enqueue(ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8("order")));
      send.commit();
      assertThat(store.awaitArchived(PATIENCE)).isTrue();
      archived = store.status().commitNumber();
    }

    old.levee("purge", home.toString(), "queue://orders", "--yes");
    old.levee("check", home.toString());

    long purged;
    try (LevelDbMessageStore store = LevelDbMessageStore.openExisting(home, options)) {
      assertThat(store.awaitArchived(PATIENCE)).isTrue();
      assertThat(store.archiveStatus().orElseThrow().gaps()).isEqualTo(1);
      purged = store.status().commitNumber();
    }
    ArchiveReport report = StoreArchive.verify(archive, ProgressListener.NONE);
    assertThat(report.faults()).isEmpty();
    assertThat(report.timelines())
        .map(ArchiveReport.Timeline::gaps)
        .containsExactly(List.of(new ArchiveReport.Gap(archived + 1, purged)));
    assertThat(ordersAfter(archived, archive)).isEqualTo(1);
    assertThat(ordersAfter(purged, archive)).isZero();
  }

  private long ordersAfter(long commit, Path archive) {
    Path restored = directory.resolve("restored-" + commit);
    StoreArchive.restore(
        archive, restored, RestorePoint.ofCommit(commit), Fixture.OPTIONS, ProgressListener.NONE);
    try (MessageStore store = LevelDbMessageStore.openReadOnly(restored, Fixture.OPTIONS)) {
      return store.find(ORDERS).orElseThrow().messageCount();
    }
  }
}
