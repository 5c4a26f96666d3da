package io.levee.leveldb.engine.index;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.IndexType;
import io.levee.leveldb.engine.index.jni.IndexLibraries;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** For tests of LevelDB's own files and library, which cannot run on every machine. */
public final class IndexAssumptions {

  /** Keeps tests from unpacking a library into each of their stores. */
  public static final Path LIBRARIES = Path.of("target", "index-test-native").toAbsolutePath();

  private IndexAssumptions() {}

  /**
   * Returns {@link IndexType#LEVELDB}, or skips the test if it has no library for this platform.
   */
  public static IndexType levelDb() {
    assumeTrue(Platform.hasLevelDb(), Platform.NEEDS_LEVELDB);
    try {
      IndexLibraries.load(IndexType.LEVELDB, LIBRARIES);
      return IndexType.LEVELDB;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns {@code type}, or skips the test if it has no library for this platform. */
  public static IndexType available(IndexType type) {
    return type == IndexType.LEVELDB ? levelDb() : type;
  }
}
