package io.levee.perf.work;

import io.levee.leveldb.StoreOptions;
import io.levee.perf.result.Setting;

/** The store options that a workload can vary, under their usual names. */
final class StoreTuning {

  /** The store refuses a write buffer above about a twelfth of its disk reserve. */
  private static final long RESERVE_FOR_BUFFER = 13;

  private StoreTuning() {}

  /** Returns the defaults with the setting's overrides. */
  static StoreOptions options(Setting setting) {
    StoreOptions defaults = StoreOptions.DEFAULT;
    int writeBufferBytes =
        setting.get("writeBufferBytes", Math.toIntExact(defaults.writeBufferBytes()));
    return defaults
        .withWriteBufferBytes(writeBufferBytes)
        .withDiskReserveBytes(
            Math.max(defaults.diskReserveBytes(), RESERVE_FOR_BUFFER * writeBufferBytes))
        .withInlineBytes(setting.get("inlineBytes", defaults.inlineBytes()))
        .withChunkBytes(setting.get("chunkBytes", defaults.chunkBytes()));
  }
}
