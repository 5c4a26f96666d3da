package io.levee.perf.peer;

import io.levee.leveldb.StoreOptions;
import io.levee.perf.peer.AdapterStore.Way;
import java.nio.file.Path;
import java.util.List;

/** The stores that can be measured without a broker. */
public enum StorePeers {
  /** The store through its adapter, as a broker's queue calls it. */
  LEVEE,
  /** The store through its adapter, called by the sending threads. */
  LEVEE_DIRECT,
  /** The store through its Java API. */
  LEVEE_STORE,
  /** The engine below the store, written by one thread in groups of one message per producer. */
  LEVELDB,
  /** RocksDB, written as {@link #LEVELDB} is. */
  ROCKSDB,
  /** The map below the H2 database, written as {@link #LEVELDB} is. */
  H2_MVSTORE,
  /** KahaDB, as a broker's queue calls it. */
  KAHADB,
  /** KahaDB, called by the sending threads. */
  KAHADB_DIRECT,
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
      case LEVEE -> AdapterStore.levee(directory, payload, Way.QUEUED);
      case LEVEE_DIRECT -> AdapterStore.levee(directory, payload, Way.DIRECT);
      case LEVEE_STORE -> new LeveeStore(directory, payload, options);
      case LEVELDB -> new GroupedKeys(new LevelDbKeys(directory), payload);
      case ROCKSDB -> new GroupedKeys(new RocksDbKeys(directory), payload);
      case H2_MVSTORE -> new GroupedKeys(new MvStoreKeys(directory), payload);
      case KAHADB -> AdapterStore.kahaDb(directory, payload, Way.QUEUED);
      case KAHADB_DIRECT -> AdapterStore.kahaDb(directory, payload, Way.DIRECT);
      case RAW_LOG -> new AppendOnlyFile(directory, payload);
    };
  }
}
