package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.testkit.FaultyEngine;
import io.levee.testkit.MemoryEngine;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FailingCloseTest {

  @Test
  void aCloseThatFailsIsToldOnceAndAsAnyOtherFailureOfTheStore() {
    Engine engine =
        new ForwardingEngine(MemoryEngine.open()) {
          @Override
          public void close() {
            super.close();
            throw new EngineException(EngineException.Code.DIRECTORY, "the disk is gone");
          }
        };
    MessageStore store = LevelDbMessageStore.open(engine, StoreOptions.DEFAULT);

    assertThatThrownBy(store::close)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("the disk is gone");
    assertThatNoException().isThrownBy(store::close);
  }

  @Test
  void aLastSyncThatFailsIsReported() {
    FaultyEngine engine = new FaultyEngine(MemoryEngine.open());
    MessageStore store = withABufferedCommit(engine);
    engine.failBefore(1);

    assertThatThrownBy(store::close)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("failed while it was closing");
    assertThatNoException().isThrownBy(store::close);
  }

  @Test
  void aTakeoverDuringTheCloseIsNotAnError() {
    AtomicBoolean takenOver = new AtomicBoolean();
    Engine engine =
        new ForwardingEngine(MemoryEngine.open()) {
          @Override
          public void write(Batch batch, Durability durability) {
            if (takenOver.get()) {
              throw new EngineException(EngineException.Code.TAKEN_OVER, "another node leads");
            }
            super.write(batch, durability);
          }
        };
    MessageStore store = withABufferedCommit(engine);
    takenOver.set(true);

    assertThatNoException().isThrownBy(store::close);
  }

  private static MessageStore withABufferedCommit(Engine engine) {
    MessageStore store =
        LevelDbMessageStore.open(
            engine,
            StoreOptions.DEFAULT.withHousekeepingIntervalMillis(0).withFlushIntervalMillis(0));
    store.collections().declare("c");
    StoreTransaction transaction = store.begin();
    transaction.put("c", Bytes.utf8("k"), Bytes.utf8("v"));
    transaction.commit(CommitDurability.BUFFERED);
    return store;
  }
}
