module io.levee.rocksdb {
  requires io.levee.engine;
  requires rocksdbjni;

  provides io.levee.engine.spi.DatabaseProvider with
      io.levee.rocksdb.RocksDbProvider;
}
