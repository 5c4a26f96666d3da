package io.levee.rocksdb;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.spi.Database;
import io.levee.engine.spi.DatabaseProvider;
import io.levee.engine.spi.DatabaseSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** Provides RocksDB to the store. Public only for {@link java.util.ServiceLoader}; not API. */
public final class RocksDbProvider implements DatabaseProvider {

  /** Called by the service loader. */
  public RocksDbProvider() {}

  @Override
  public IndexType type() {
    return IndexType.ROCKSDB;
  }

  @Override
  public void loadLibrary(Path directory) throws IOException {
    try {
      RocksDbLibrary.loadFrom(directory);
    } catch (NoClassDefFoundError e) {
      throw new EngineException(
          Code.NATIVE_LIBRARY,
          "levee-store-rocksdb is on the class path without rocksdbjni; add org.rocksdb:rocksdbjni",
          e);
    }
  }

  @Override
  public Database open(File directory, DatabaseSettings settings, boolean create)
      throws IOException {
    return RocksDbDatabase.open(directory, settings, create);
  }
}
