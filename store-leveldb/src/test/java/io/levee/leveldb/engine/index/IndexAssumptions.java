package io.levee.leveldb.engine.index;

import static org.junit.jupiter.api.Assumptions.abort;

import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** For tests of LevelDB's own files and library, which cannot run on every machine. */
public final class IndexAssumptions {

  /** Keeps tests from unpacking a library into each of their stores. */
  public static final Path LIBRARIES = Path.of("target", "index-test-native").toAbsolutePath();

  private IndexAssumptions() {}

  /** Returns {@link IndexType#LEVELDB}, or skips the test if that library does not load here. */
  public static IndexType levelDb() {
    try {
      IndexLibraries.load(IndexType.LEVELDB, LIBRARIES);
      return IndexType.LEVELDB;
    } catch (EngineException e) {
      return abort(e.detail());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
