package io.levee.leveldb.measure;

/** The logger that all packages of the store share. */
public final class StoreLog {

  /** Operators use this name in their logging configuration, so it must not change. */
  public static final String NAME = "io.levee.leveldb.LevelDbMessageStore";

  private StoreLog() {}
}
