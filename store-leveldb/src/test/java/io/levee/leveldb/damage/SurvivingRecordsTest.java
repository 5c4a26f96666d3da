package io.levee.leveldb.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SurvivingRecordsTest {

  @Test
  void damageThatGoesOnPastTheRangeEndsTheScanWithOneGap() {
    AtomicInteger scans = new AtomicInteger();
    List<String> gaps = new ArrayList<>();
    try (Engine unreadable =
        new ForwardingEngine(MemoryEngine.open(new MemoryDisk())) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            assertThat(scans.incrementAndGet()).as("scans").isLessThan(10_000);
            throw new EngineException(EngineException.Code.CORRUPT, "bad block");
          }
        }) {
      new SurvivingRecords(unreadable)
          .scanAll(
              KeyRange.prefix(new byte[] {0x20}),
              (key, value) -> true,
              (before, behind, reason) -> gaps.add(reason));
    }

    assertThat(gaps).containsExactly("bad block; run 'levee repair' or restore a backup");
  }
}
