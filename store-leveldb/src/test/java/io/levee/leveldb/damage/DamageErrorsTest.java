package io.levee.leveldb.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import io.levee.store.StoreException;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import org.junit.jupiter.api.Test;

final class DamageErrorsTest {

  @Test
  void keepsTheReadErrorIfTheEngineStopsBeforeTheRecordIsNamed() {
    Engine engine = MemoryEngine.open(new MemoryDisk());
    DamageErrors errors = new DamageErrors(engine);
    StoreException failure = new StoreException(StoreException.Code.CORRUPT, "bad block");
    engine.close();

    assertThat(errors.of(failure, Keys.entry(1, 0, 1)))
        .isInstanceOf(StoreException.class)
        .hasMessageContainingAll("Cannot read a record", "bad block")
        .hasCause(failure);
  }
}
