package io.levee.perf.peer;

import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** RocksDB with its defaults and a synced write-ahead log. */
final class RocksDbKeys implements KeyValueStore {

  private final Options options = new Options().setCreateIfMissing(true);
  private final WriteOptions forced = new WriteOptions().setSync(true);
  private final WriteBatch batch = new WriteBatch();
  private final RocksDB database;

  RocksDbKeys(Path directory) throws RocksDBException {
    database = RocksDB.open(options, directory.toString());
  }

  @Override
  public void put(byte[] key, byte[] value) throws RocksDBException {
    batch.put(key, value);
  }

  @Override
  public void commit() throws RocksDBException {
    database.write(forced, batch);
    batch.clear();
  }

  @Override
  public void close() {
    database.close();
    batch.close();
    forced.close();
    options.close();
  }
}
