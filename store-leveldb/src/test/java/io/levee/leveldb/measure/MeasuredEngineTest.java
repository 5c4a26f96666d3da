package io.levee.leveldb.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.store.Latency;
import io.levee.store.Stall.Activity;
import io.levee.store.Stall.Cause;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreMetrics.Compactions;
import io.levee.store.StoreMetrics.StallTime;
import io.levee.store.StoreMetrics.Volume;
import io.levee.store.StoreStatus;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MeasuredEngineTest {

  private static final KeyRange ALL = KeyRange.closedOpen(new byte[0], new byte[] {-1});

  private final AtomicLong nowNanos = new AtomicLong();
  private long stepMillis; // how much time passes whenever somebody looks at it
  private final Measures measures =
      new Measures(MemoryEngine.open(new MemoryDisk()), () -> Instant.EPOCH, this::tick);
  @AutoClose private final Engine engine = measures.engine();

  private long tick() {
    return nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(stepMillis));
  }

  @Test
  void onlyForcedWritesAreSyncs() {
    stepMillis = 3;
    write(Durability.BUFFERED);
    write(Durability.SYNC);

    Latency syncs = metrics().syncs();
    assertThat(syncs.count()).isEqualTo(1);
    assertThat(syncs.maxNanos()).isEqualTo(3_000_000);
    assertThat(metrics().longestStalls()).isEmpty();
  }

  @Test
  void aSlowWriteIsAStall() {
    stepMillis = 100;
    write(Durability.BUFFERED);

    stepMillis = 0;
    assertThat(metrics().stallTimes())
        .containsEntry(Cause.SLOW_WRITE, new StallTime(1, 100, false));
    assertThat(metrics().longestStalls())
        .singleElement()
        .satisfies(stall -> assertThat(stall.during()).isEqualTo(Set.of(Activity.WRITING)));
  }

  @Test
  void aWriteThatHasNotEndedIsAStallAfter100Millis() {
    List<Boolean> stalled = new ArrayList<>();
    AtomicReference<Measures> watched = new AtomicReference<>();
    Engine hanging =
        new ForwardingEngine(engine) {
          @Override
          public void write(Batch batch, Durability durability) {
            for (long millis : new long[] {99, 1}) {
              nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
              stalled.add(isWriteStalled(watched.get()));
            }
          }
        };
    watched.set(new Measures(hanging, () -> Instant.EPOCH, this::tick));
    nowNanos.set(TimeUnit.HOURS.toNanos(1));

    watched.get().engine().write(null, Durability.SYNC);

    assertThat(stalled).containsExactly(false, true);
    nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
    assertThat(isWriteStalled(watched.get())).isFalse();
  }

  private static boolean isWriteStalled(Measures measures) {
    return ((MeasuredEngine) measures.engine()).isWriteStalled();
  }

  @Test
  void aPageIsOpenWhileItIsRead() {
    write(Durability.BUFFERED);
    assertThat(metrics().openPages()).isZero();

    engine.scan(
        ALL,
        (key, value) -> {
          assertThat(metrics().openPages()).isEqualTo(1);
          return true;
        });

    assertThat(metrics().openPages()).isZero();
    assertThat(metrics().pages().count()).isEqualTo(1);
  }

  @Test
  void compactionsAreCountedWithTheirTime() {
    stepMillis = 7;
    engine.compact(ALL);
    engine.compact(ALL);

    assertThat(metrics().compactions()).isEqualTo(new Compactions(false, 2, 14, 0));
  }

  private void write(Durability durability) {
    Batch batch = new Batch();
    batch.put(new byte[] {1}, new byte[] {2});
    engine.write(batch, durability);
  }

  private StoreMetrics metrics() {
    Volume none = new Volume(0, 0);
    return measures.metrics(new StoreStatus(0, 0, 0, 0, 0, 0, ""), none, none, 0);
  }
}
