package io.levee.perf.peer;

import io.levee.leveldb.StoreOptions;
import java.nio.file.Path;
import java.util.List;

/** The stores that can be measured without a broker. */
public enum StorePeers {
  /** The store through its adapter, as a broker's queue calls it. */
  LEVEE,
  /** The store through its Java API. */
  LEVEE_STORE,
  /** KahaDB, as a broker's queue calls it. */
  KAHADB,
  /** A plain append-only file: the disk's limit. */
  RAW_LOG;

  /**
   * Opens the named store in a new or used directory.
   *
   * @param options for {@link #LEVEE_STORE}; all others have their defaults
   */
  public static StorePeer open(String name, Path directory, Payload payload, StoreOptions options)
      throws Exception {
    return Named.find(List.of(values()), name, "store").open(directory, payload, options);
  }

  private StorePeer open(Path directory, Payload payload, StoreOptions options) throws Exception {
    return switch (this) {
      case LEVEE -> AdapterStore.levee(directory, payload);
      case LEVEE_STORE -> new LeveeStore(directory, payload, options);
      case KAHADB -> AdapterStore.kahaDb(directory, payload);
      case RAW_LOG -> new AppendOnlyFile(directory, payload);
    };
  }
}
