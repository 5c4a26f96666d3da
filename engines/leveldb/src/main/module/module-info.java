module io.levee.leveldb.engine {
  requires transitive io.levee.engine;
  requires io.levee.store;
  requires leveldbjni.all;
  requires org.slf4j;

  exports io.levee.leveldb.engine;
  exports io.levee.leveldb.engine.backup to
      io.levee.leveldb;
  exports io.levee.leveldb.engine.directory to
      io.levee.leveldb;
  exports io.levee.leveldb.engine.log to
      io.levee.leveldb;
  exports io.levee.leveldb.engine.salvage to
      io.levee.leveldb;
  exports io.levee.leveldb.engine.session to
      io.levee.leveldb;

  uses io.levee.engine.spi.DatabaseProvider;
}
