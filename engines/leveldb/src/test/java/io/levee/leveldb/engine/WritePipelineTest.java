package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.engine.WritePipeline;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.engine.log.CommitLog;
import io.levee.testkit.process.Platform;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WritePipelineTest {

  private static final EngineOptions SMALL =
      EngineOptions.defaults().withWriteBufferBytes(64 << 10);

  @TempDir Path directory;

  @Test
  void aBatchIsVisibleToTheEngineOnlyOnceItOrALaterOneIsConfirmed() {
    try (Engine engine = SteppedEngine.open(directory)) {
      WritePipeline pipeline = pipelineOf(engine);
      List<PendingWrite> writes = new ArrayList<>();
      for (int key = 1; key <= 3; key++) {
        Batch batch = new Batch();
        batch.put(key(key), value(key, 4));
        writes.add(pipeline.begin(batch, Durability.SYNC));
      }
      assertThat(contents(engine::scan)).isEmpty();
      assertThat(contents(pipeline::scan)).containsOnlyKeys(1, 2, 3);

      writes.get(1).confirm();
      writes.get(0).confirm();

      assertThat(contents(engine::scan)).containsOnlyKeys(1, 2);
      assertThat(engine.get(key(3))).isEmpty();
      assertThat(pipeline.get(key(3))).isPresent();
    }
  }

  /** New segments, checkpoints and plain writes all happen while batches are unconfirmed. */
  @Test
  void randomBatchesConfirmedInAnyOrderSurviveAReopen() {
    long seed = Long.getLong("levee.seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    Map<Integer, Integer> expected = new HashMap<>();
    try (Engine engine = LevelDbEngine.open(directory, SMALL).engine()) {
      WritePipeline pipeline = pipelineOf(engine);
      List<PendingWrite> pending = new ArrayList<>();
      for (int step = 0; step < 600; step++) {
        Batch batch = randomBatch(random, step, expected);
        Durability durability = random.nextInt(3) == 0 ? Durability.BUFFERED : Durability.SYNC;
        if (random.nextInt(20) == 0) {
          engine.write(batch, durability);
        } else {
          pending.add(pipeline.begin(batch, durability));
        }
        assertThat(contents(pipeline::scan)).as("seed %d", seed).isEqualTo(expected);
        while (pending.size() > random.nextInt(6)) {
          pending.remove(random.nextInt(pending.size())).confirm();
        }
      }
      pending.forEach(PendingWrite::confirm);
      assertThat(contents(engine::scan)).as("seed %d", seed).isEqualTo(expected);
    }
    try (Engine engine = LevelDbEngine.open(directory, SMALL).engine()) {
      assertThat(contents(engine::scan)).as("seed %d", seed).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Linux, 3.10.0-1160.el7.x86_64, false",
    "Linux, 4.9.0, false",
    "Linux, 4.17, true",
    "Linux, 6.1.0-18-amd64, true",
    "Linux, unknown, false",
    "Mac OS X, 14.4, false"
  })
  void syncsOverlapOnlyIfTheKernelReportsAnErrorToEachOpenFile(
      String system, String version, boolean safe) {
    assertThat(CommitLog.canOverlapSyncs(system, version)).isEqualTo(safe);
  }

  private static WritePipeline pipelineOf(Engine engine) {
    assumeTrue(Platform.canOverlapSyncs(), Platform.NEEDS_OVERLAPPING_SYNCS);
    return engine.pipeline().orElseThrow();
  }

  private static Batch randomBatch(SplittableRandom random, int step, Map<Integer, Integer> model) {
    Batch batch = new Batch();
    for (int left = random.nextInt(4); left > 0; left--) {
      int key = random.nextInt(1, 30);
      if (random.nextInt(4) == 0) {
        batch.delete(key(key));
        model.remove(key);
      } else {
        batch.put(key(key), value(step, random.nextInt(4, 4_000)));
        model.put(key, step);
      }
    }
    return batch;
  }

  private static byte[] key(int key) {
    return new byte[] {(byte) key};
  }

  private static byte[] value(int number, int bytes) {
    return ByteBuffer.allocate(bytes).putInt(number).array();
  }

  private static Map<Integer, Integer> contents(BiPredicate<KeyRange, ScanVisitor> scan) {
    Map<Integer, Integer> found = new HashMap<>();
    boolean complete =
        scan.test(
            EngineOptions.ALL_KEYS,
            (key, value) -> found.put((int) key[0], ByteBuffer.wrap(value).getInt()) == null);
    assertThat(complete).isTrue();
    return found;
  }
}
