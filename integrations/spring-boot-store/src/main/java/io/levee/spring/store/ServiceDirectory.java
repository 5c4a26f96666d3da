package io.levee.spring.store;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/** The directory with the store, and a file that tells it from a broker's. */
final class ServiceDirectory implements AutoCloseable {

  /** The name of a bean that only the contexts of Spring's test framework have. */
  static final String TEST_MARKER = "leveeTestContext";

  private static final Logger LOG = LoggerFactory.getLogger(ServiceDirectory.class);

  private final Path path;
  private final boolean temporary;

  private ServiceDirectory(Path path, boolean temporary) {
    this.path = path;
    this.temporary = temporary;
  }

  static ServiceDirectory of(String name, BeanFactory beans, ConfigurableEnvironment environment)
      throws IOException {
    if (isTemporary(beans, environment)) {
      Path path = Files.createTempDirectory("levee-test-");
      LOG.info(
          "This test context uses the temporary directory {} instead of levee.directory", path);
      return new ServiceDirectory(path, true);
    }
    if (!StringUtils.hasText(name)) {
      throw new IllegalStateException(
          "levee.directory is not set. Name a directory for this instance, such as data/levee.");
    }
    Path path = Path.of(name).toAbsolutePath();
    for (String file :
        List.of(BrokerLayout.NAME_FILE, BrokerLayout.LOCK_FILE, BrokerLayout.NODE_FILE)) {
      if (Files.exists(path.resolve(file)) && !StoreDirectory.holdsStore(path)) {
        throw new IllegalStateException(
            "levee.directory %s belongs to a broker or a cluster node: it has the file '%s'. Name another directory."
                .formatted(path, file));
      }
    }
    if (StoreDirectory.holdsStore(path)) {
      throw new IllegalStateException(
          ("levee.directory %s is itself a store. Name another directory; to keep the messages,"
                  + " make this one its subdirectory '%s'.")
              .formatted(path, BrokerLayout.STORE));
    }
    return new ServiceDirectory(path, false);
  }

  static boolean isTemporary(BeanFactory beans, ConfigurableEnvironment environment) {
    return beans.containsBean(TEST_MARKER) && !isSetByTheTest(environment);
  }

  private static boolean isSetByTheTest(ConfigurableEnvironment environment) {
    return Stream.of("Inlined Test Properties", "Dynamic Test Properties")
        .map(environment.getPropertySources()::get)
        .anyMatch(source -> source != null && source.containsProperty("levee.directory"));
  }

  Path path() {
    return path;
  }

  LevelDbMessageStore openStore(StoreOptions options) throws IOException {
    LevelDbMessageStore store = open(options);
    Path marker = path.resolve(BrokerLayout.SERVICE_FILE);
    try {
      if (!Files.exists(marker)) {
        PrivateFiles.createFile(marker);
      }
      return store;
    } catch (IOException e) {
      store.close();
      throw e;
    }
  }

  private LevelDbMessageStore open(StoreOptions options) throws IOException {
    if (options.createIfMissing().orElse(true)) {
      PrivateFiles.createDirectories(path);
    }
    try {
      return LevelDbMessageStore.open(
          path.resolve(BrokerLayout.STORE),
          temporary ? options.withoutArchive().withCreateIfMissing(true) : options);
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.DIRECTORY_LOCKED) {
        throw e;
      }
      throw new IllegalStateException(
          ("levee.directory %s is in use. Stop the other application, or give each instance a"
                  + " directory of its own.")
              .formatted(path),
          e);
    }
  }

  @Override
  public void close() throws IOException {
    if (temporary) {
      DurableFiles.deleteTree(path);
    }
  }
}
