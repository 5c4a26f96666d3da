package io.levee.leveldb.engine.index.format;

import java.nio.file.Path;

/**
 * The first bytes of a file in LevelDB's log format.
 *
 * @param file the file, which need not exist if {@code end} is 0
 * @param end the offset at which reading stops
 */
public record WalPrefix(Path file, long end) {

  /** All of {@code file}. */
  public static WalPrefix whole(Path file) {
    return new WalPrefix(file, Long.MAX_VALUE);
  }
}
