package io.levee.engine;

import java.util.Locale;

/** The library that maintains a store's index. A store keeps its type until it is converted. */
public enum IndexType {
  /** LevelDB, which is always on the class path. Its native library runs on x86 only. */
  LEVELDB("LevelDB"),
  /** RocksDB, which needs the artifact {@code io.levee:levee-store-rocksdb}. */
  ROCKSDB("RocksDB");

  private final String productName;

  IndexType(String productName) {
    this.productName = productName;
  }

  /**
   * Parses {@code leveldb} or {@code rocksdb}, ignoring case and surrounding whitespace.
   *
   * @throws IllegalArgumentException for any other text
   */
  public static IndexType parse(String text) {
    for (IndexType type : values()) {
      if (type.id().equalsIgnoreCase(text.strip())) {
        return type;
      }
    }
    throw new IllegalArgumentException("Unknown index '" + text + "'. Use leveldb or rocksdb.");
  }

  /** Returns the name used in settings and JSON: {@code leveldb} or {@code rocksdb}. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the name used in messages: {@code LevelDB} or {@code RocksDB}. */
  @Override
  public String toString() {
    return productName;
  }
}
