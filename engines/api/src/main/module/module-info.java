module io.levee.engine {
  exports io.levee.engine;
  exports io.levee.engine.spi;
}
