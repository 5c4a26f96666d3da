package io.levee.leveldb.engine.backup;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.directory.StoreDirectory;
import java.io.IOException;
import java.nio.file.Path;

/**
 * What a store's entries do not tell about its files.
 *
 * @param index the type of its index
 * @param format1 whether it has not been migrated yet
 */
public record SourceDirectory(IndexType index, boolean format1) {

  /** Looks at the file names in {@code store}. */
  public static SourceDirectory of(Path store) throws IOException {
    return new SourceDirectory(
        StoreDirectory.recordedIndex(store), StoreDirectory.existing(store).isFormat1());
  }
}
