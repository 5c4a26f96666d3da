package io.levee.leveldb.engine.index;

import io.levee.engine.IndexType;
import io.levee.engine.spi.DatabaseSettings;
import io.levee.leveldb.engine.directory.Epoch;
import java.io.IOException;
import java.nio.file.Path;

/** Opens a LevelDB index, for callers that do not pass an index type yet. */
public final class LevelDbIndex {

  private LevelDbIndex() {}

  /** As {@link NativeIndex#open}. */
  public static Index open(Path directory, Epoch epoch, DatabaseSettings settings, boolean create)
      throws IOException {
    return NativeIndex.open(IndexType.LEVELDB, directory, epoch, settings, create);
  }
}
