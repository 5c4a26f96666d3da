package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.leveldb.engine.directory.NumberedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What happens to the file of a segment that a pause between two bursts seals early. */
@Timeout(120)
final class PreallocatedSpaceTest {

  /** Fills a third of a segment, and makes the log preallocate the rest. */
  private static final int BURST = 20;

  private static final long BURST_BYTES = TestStore.SEGMENT_BYTES / 2;

  @TempDir private Path temporary;
  @TempDir private Path store;

  /** Leaves only the last key, which keeps the sealed segment alive, and returns that segment. */
  private Path burstAndPause(Engine engine, int first, int keys) throws IOException {
    Path segment = StoreFiles.newestSegment(store);
    int last = first + keys - 1;
    TestStore.put(engine, first, last);
    TestStore.delete(engine, last - 1, number -> true);
    TestStore.checkpoint(engine);
    assertThat(StoreFiles.newestSegment(store)).isNotEqualTo(segment);
    return segment;
  }

  @Test
  void aLaterBurstReusesTheWholeFile() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      Path first = Files.createLink(temporary.resolve("first"), burstAndPause(engine, 1, BURST));
      burstAndPause(engine, 101, BURST);

      assertThat(Files.isSameFile(first, StoreFiles.newestSegment(store))).isTrue();
      assertThat(first).hasSize(TestStore.SEGMENT_BYTES);
    }
  }

  @Test
  void theUnusedPartDoesNotCountAsDiskUse() throws IOException {
    try (Engine engine = TestStore.open(store).engine()) {
      assertThat(burstAndPause(engine, 1, BURST)).hasSize(TestStore.SEGMENT_BYTES);
      assertThat(engine.diskBytes()).isBetween((long) BURST * TestStore.VALUE_BYTES, BURST_BYTES);
    }
  }

  @Test
  void closingTruncatesTheFile() throws IOException {
    Path sealed;
    try (Engine engine = TestStore.open(store).engine()) {
      sealed = burstAndPause(engine, 1, BURST);
    }

    assertThat(Files.size(sealed)).isLessThan(BURST_BYTES);
    assertThat(TestStore.numbers(store)).containsExactly(BURST);
  }

  @Test
  void aKilledStoreIgnoresOldRecordsAfterTheEndOfAShortSegment() throws IOException {
    Map<String, ByteBuffer> killed;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, 200);
      TestStore.delete(engine, 200, number -> true);
      TestStore.checkpoint(engine);
      assertThat(Files.size(burstAndPause(engine, 1_001, BURST))).isGreaterThan(BURST_BYTES);
      killed = StoreFiles.snapshot(store);
    }

    OpenReport report =
        TestStore.assertHolds(StoreFiles.write(killed, store), List.of(1_000 + BURST));
    assertThat(report.warnings(store)).isEmpty();
  }

  @Test
  void theUnusedEndThatAKillLeftIsCollected() throws IOException {
    Map<String, ByteBuffer> killed;
    try (Engine engine = TestStore.open(store).engine()) {
      TestStore.put(engine, 1, BURST);
      killed = StoreFiles.snapshot(store);
    }
    Path inherited = StoreFiles.newestSegment(StoreFiles.write(killed, store));
    assertThat(inherited).hasSize(TestStore.SEGMENT_BYTES);

    try (SteppedEngine engine = SteppedEngine.open(store)) {
      engine.advance(Duration.ofSeconds(15));

      assertThat(inherited).doesNotExist();
      assertThat(TestStore.numbers(engine)).hasSize(BURST);
    }
  }

  /** With segments of 4 MiB, one burst leaves too little garbage for the collector. */
  @Test
  void anIdleStoreReleasesItsSparesAndUnusedEnds() throws IOException {
    EngineOptions options = TestStore.options().withWriteBufferBytes(8 << 20);
    try (SteppedEngine engine = SteppedEngine.open(store, options)) {
      Path sealed = burstAndPause(engine, 1, 2 * BURST);
      TestStore.put(engine, 101, 100 + 2 * BURST);
      TestStore.delete(engine, 100 + 2 * BURST, number -> number > 100);
      TestStore.checkpoint(engine);
      long preallocatedBytes = Files.size(sealed);
      assertThat(NumberedFiles.in(store, NumberedFiles.SPARE)).isNotEmpty();

      engine.advance(Duration.ofSeconds(14));
      assertThat(sealed).hasSize(preallocatedBytes);
      engine.advance(Duration.ofSeconds(1));
      assertThat(Files.size(sealed)).isLessThan(preallocatedBytes / 4);
      assertThat(NumberedFiles.in(store, NumberedFiles.SPARE)).isEmpty();
      assertThat(TestStore.numbers(engine)).containsExactly(2 * BURST);
    }
  }
}
