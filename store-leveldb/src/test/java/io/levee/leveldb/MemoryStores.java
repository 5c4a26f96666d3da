package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Opens, checks and damages a store on a disk in memory. */
public final class MemoryStores {

  /** No disk reserve, and no housekeeping unless the test runs it. */
  public static final StoreOptions NO_UPKEEP =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withHousekeepingIntervalMillis(0);

  private MemoryStores() {}

  public static LevelDbMessageStore open(MemoryDisk disk, StoreOptions options) {
    return LevelDbMessageStore.open(MemoryEngine.open(disk), options);
  }

  public static List<String> faults(MemoryDisk disk) {
    try (Engine engine = MemoryEngine.open(disk)) {
      return StoreCheck.faults(engine);
    }
  }

  /** The same for a closed store on a real disk. */
  public static List<String> faults(Path directory, StoreOptions options) {
    try (Engine engine = LevelDbEngine.open(directory, options.engineOptions()).engine()) {
      return StoreCheck.faults(engine);
    }
  }

  public static void assertSound(MemoryDisk disk) {
    assertThat(faults(disk)).isEmpty();
  }

  public static void write(MemoryDisk disk, Consumer<Batch> change) {
    try (Engine engine = MemoryEngine.open(disk)) {
      Batch batch = new Batch();
      change.accept(batch);
      engine.write(batch, Durability.SYNC);
    }
  }

  /** Returns the former value of {@code key}. Null stands for no value. */
  public static byte[] replace(MemoryDisk disk, byte[] key, byte[] value) {
    byte[] before;
    try (Engine engine = MemoryEngine.open(disk)) {
      before = engine.get(key).orElse(null);
    }
    write(disk, value == null ? batch -> batch.delete(key) : batch -> batch.put(key, value));
    return before;
  }
}
