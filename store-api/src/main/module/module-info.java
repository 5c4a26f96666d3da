module io.levee.store {
  exports io.levee.store;
  exports io.levee.store.cluster;
  exports io.levee.store.topic;
  exports io.levee.store.worker to
      io.levee.activemq,
      io.levee.dtx,
      io.levee.leveldb,
      io.levee.monitor,
      io.levee.narayana,
      io.levee.ratis,
      io.levee.spring.store;
}
