package io.levee.leveldb.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Three records, of which the second cannot be read. */
final class DamagedRangeSearchTest {

  private static final byte[] READABLE = {1};
  private static final byte[] DAMAGED = {2};
  private static final byte[] BEHIND = {3};
  private static final KeyRange ALL = KeyRange.closedOpen(READABLE, new byte[] {9});

  /**
   * Fails as LevelDB does: where a block is damaged, already when it looks there for the end of a
   * range.
   */
  private static final class DamagedEngine extends ForwardingEngine {
    private final EngineException damage;

    DamagedEngine(EngineException damage) {
      super(MemoryEngine.open(new MemoryDisk()));
      this.damage = damage;
      Batch batch = new Batch();
      for (byte[] key : new byte[][] {READABLE, DAMAGED, BEHIND}) {
        batch.put(key, key);
      }
      write(batch, Durability.SYNC);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return super.scan(
          KeyRange.closedOpen(range.first(), ALL.end()),
          (key, value) -> {
            boolean within = range.contains(key);
            if (Arrays.equals(key, DAMAGED) && (within || damage.key().isEmpty())) {
              throw damage;
            }
            return within && visitor.visit(key, value);
          });
    }
  }

  private static void assertGoesOnBehindTheDamage(EngineException damage, byte[] from) {
    try (Engine engine = new DamagedEngine(damage)) {
      byte[] found = DamagedRangeSearch.firstFrom(engine, KeyRange.closedOpen(from, ALL.end()));

      assertThat(Arrays.compareUnsigned(found, DAMAGED)).isPositive();
      assertThat(Arrays.compareUnsigned(found, BEHIND)).isNotPositive();
    }
  }

  @Test
  void readingGoesOnBehindADamagedBlockAlsoWhereTheFirstRecordCanBeRead() {
    EngineException block = new EngineException(Code.CORRUPT, "a block is damaged");
    assertGoesOnBehindTheDamage(block, READABLE);
    assertGoesOnBehindTheDamage(block, DAMAGED);
  }

  @Test
  void readingGoesOnRightBehindAValueThatAloneIsDamaged() {
    assertGoesOnBehindTheDamage(
        EngineException.unreadableValue(DAMAGED, "a value is damaged", null), DAMAGED);
  }
}
