module io.levee.leveldb {
  requires transitive io.levee.engine;
  requires transitive io.levee.leveldb.engine;
  requires transitive io.levee.store;
  requires org.slf4j;

  exports io.levee.leveldb;
  exports io.levee.leveldb.archive;
  exports io.levee.leveldb.cluster;

  uses io.levee.leveldb.cluster.ReplicationProvider;
  uses io.levee.store.NameResolver;
}
