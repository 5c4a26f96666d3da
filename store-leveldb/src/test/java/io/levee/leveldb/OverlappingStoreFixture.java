package io.levee.leveldb;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.WritePipeline.PendingWrite;
import io.levee.leveldb.commit.OverlappingEngine;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.MessageStore;
import io.levee.testkit.CrashableFixture;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Opens a store whose syncs always overlap and end out of order, and whose writes can fail. */
final class OverlappingStoreFixture extends LevelDbStoreFixture implements CrashableFixture {

  private static final int MAX_DELAY_NANOS = 500_000;

  private enum Fault {
    NONE,
    WRITE,
    SYNC
  }

  private final AtomicReference<Fault> next = new AtomicReference<>(Fault.NONE);

  @Override
  MessageStore open(Path directory, StoreOptions options) {
    Engine engine = LevelDbEngine.open(directory, options.engineOptions()).engine();
    return LevelDbMessageStore.open(new UnevenDisk(engine), options);
  }

  @Override
  public void failNextWrite(boolean afterApplying) {
    next.set(afterApplying ? Fault.SYNC : Fault.WRITE);
  }

  @Override
  public void failNoWrite() {
    next.set(Fault.NONE);
  }

  /** The files are real. The power-cut campaign covers overlapping syncs. */
  @Override
  public boolean cutPower() {
    return false;
  }

  private static void failIf(boolean injected) {
    if (injected) {
      throw new EngineException(EngineException.Code.FAILED, "an injected I/O error");
    }
  }

  private final class UnevenDisk extends OverlappingEngine {
    UnevenDisk(Engine engine) {
      super(engine);
    }

    @Override
    protected PendingWrite begin(Batch batch, Durability durability) {
      Fault fault = next.getAndSet(Fault.NONE);
      failIf(fault == Fault.WRITE);
      PendingWrite write = super.begin(batch, durability);
      return () -> {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextInt(MAX_DELAY_NANOS));
        failIf(fault == Fault.SYNC);
        write.confirm();
      };
    }
  }
}
