module io.levee.leveldb {
  requires transitive io.levee.engine;
  requires transitive io.levee.store;
  requires leveldbjni.all;
  requires org.slf4j;

  exports io.levee.leveldb;
  exports io.levee.leveldb.archive;
  exports io.levee.leveldb.cluster;

  uses io.levee.engine.spi.DatabaseProvider;
  uses io.levee.leveldb.cluster.ReplicationProvider;
  uses io.levee.store.NameResolver;
}
