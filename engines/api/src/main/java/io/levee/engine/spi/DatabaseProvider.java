package io.levee.engine.spi;

import io.levee.engine.IndexType;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Loads a native index library and opens its databases. Found by {@link java.util.ServiceLoader}.
 *
 * <p>The store validates and reads the database's files in Java, so a provider must configure its
 * library to write the formats in {@code docs/internals/storage-format.md}.
 */
public interface DatabaseProvider {

  IndexType type();

  /**
   * Unpacks the native library into {@code directory} if necessary, and loads it.
   *
   * @throws io.levee.engine.EngineException {@code NATIVE_LIBRARY} if it does not run here
   */
  void loadLibrary(Path directory) throws IOException;

  /**
   * Opens an existing database, or creates one where there is none if {@code create} is set. The
   * library must be loaded. {@code directory} must reach it unresolved, because fencing depends on
   * the links in that path.
   */
  Database open(File directory, DatabaseSettings settings, boolean create) throws IOException;
}
