package io.levee.leveldb.engine.index.jni;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.IndexType;
import io.levee.engine.spi.DatabaseProvider;
import io.levee.leveldb.engine.directory.FileSystemSupport;
import io.levee.leveldb.engine.directory.Mount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and loads the native index libraries, and chooses one for a new store. */
public final class IndexLibraries {

  /** The system property that names the index of a new store whose options name none. */
  public static final String INDEX_PROPERTY = "levee.index";

  private static final Logger log = LoggerFactory.getLogger(IndexLibraries.class);
  private static final Map<IndexType, DatabaseProvider> LOADED = new ConcurrentHashMap<>();

  private IndexLibraries() {}

  /**
   * Chooses the index of a new store in {@code directory} and loads its library: {@code requested},
   * else the one in {@value #INDEX_PROPERTY}, else the better one for the place that loads.
   *
   * @throws EngineException {@code NATIVE_LIBRARY} if that library cannot be used
   */
  public static IndexType choose(
      Optional<IndexType> requested, Path directory, Path nativeDirectory) throws IOException {
    Optional<IndexType> named = requested.or(IndexLibraries::fromProperty);
    if (named.isPresent()) {
      load(named.get(), nativeDirectory);
      return named.get();
    }
    Optional<String> reason = reasonForRocksDb(directory);
    IndexType first = reason.isPresent() ? IndexType.ROCKSDB : IndexType.LEVELDB;
    IndexType second = reason.isPresent() ? IndexType.LEVELDB : IndexType.ROCKSDB;
    try {
      load(first, nativeDirectory);
      reason.ifPresent(why -> log.info("Using RocksDB for a new store, because {}.", why));
      return first;
    } catch (EngineException preferred) {
      try {
        load(second, nativeDirectory);
      } catch (EngineException other) {
        throw unavailable(
            "neither index can be used. %s: %s. %s: %s"
                .formatted(first, preferred.detail(), second, other.detail()),
            other);
      }
      log.info(
          "Using {} for a new store, because {} cannot run: {}", second, first, preferred.detail());
      return second;
    }
  }

  /** LevelDB writes through memory maps, where an I/O error is a signal that ends the JVM. */
  private static Optional<String> reasonForRocksDb(Path directory) throws IOException {
    if (FileSystemSupport.WINDOWS || FileSystemSupport.MACOS) {
      return Optional.of("it is the default on " + System.getProperty("os.name"));
    }
    if (Mount.of(directory).isNetwork()) {
      return Optional.of(directory + " is on a network mount");
    }
    return FileSystemSupport.lacksSharedMaps(directory)
        ? Optional.of("the file system of " + directory + " has no shared memory maps")
        : Optional.empty();
  }

  /**
   * Loads the library that the existing store in {@code directory} needs.
   *
   * @throws EngineException {@code NATIVE_LIBRARY}, with the command that converts the store
   */
  public static void loadFor(Path directory, IndexType type, Path nativeDirectory)
      throws IOException {
    try {
      load(type, nativeDirectory);
    } catch (EngineException e) {
      IndexType other = type == IndexType.LEVELDB ? IndexType.ROCKSDB : IndexType.LEVELDB;
      throw unavailable(
          "the store in %s has a %s index: %s. To use %s instead, run: levee convert %s --to %s"
              .formatted(directory, type, e.detail(), other, directory, other.id()),
          e);
    }
  }

  /** The provider of {@code type} with its library loaded, which happens once in a process. */
  public static synchronized DatabaseProvider load(IndexType type, Path nativeDirectory)
      throws IOException {
    DatabaseProvider provider = LOADED.get(type);
    if (provider == null) {
      provider = type == IndexType.LEVELDB ? new LevelDbDatabase.Provider() : find(type);
      NativeDirectory.load(provider, nativeDirectory);
      LOADED.put(type, provider);
    }
    return provider;
  }

  private static DatabaseProvider find(IndexType type) {
    String remedy =
        "; add io.levee:levee-store-rocksdb and its dependency rocksdbjni, or install the zip"
            + " whose name ends in -rocksdb.zip";
    try {
      for (DatabaseProvider provider :
          ServiceLoader.load(DatabaseProvider.class, IndexLibraries.class.getClassLoader())) {
        if (provider.type() == type) {
          return provider;
        }
      }
    } catch (ServiceConfigurationError | LinkageError e) {
      throw unavailable("the " + type + " module cannot be loaded (" + e + ")" + remedy, e);
    }
    throw unavailable("the " + type + " module is not on the class path" + remedy, null);
  }

  private static Optional<IndexType> fromProperty() {
    try {
      return Optional.ofNullable(System.getProperty(INDEX_PROPERTY))
          .filter(text -> !text.isBlank())
          .map(IndexType::parse);
    } catch (IllegalArgumentException e) {
      throw unavailable("system property " + INDEX_PROPERTY + ": " + e.getMessage(), e);
    }
  }

  private static EngineException unavailable(String message, Throwable cause) {
    return new EngineException(Code.NATIVE_LIBRARY, message, cause);
  }
}
