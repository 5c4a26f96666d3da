package io.levee.leveldb.engine.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The names in a broker's directory. A cluster node keeps its store under the same name, with or
 * without a broker.
 */
public final class BrokerLayout {

  /** The subdirectory that holds the store. */
  public static final String STORE = "store";

  /** The file that holds the broker's name. */
  public static final String NAME_FILE = "broker";

  /** The file that the active broker locks. */
  public static final String LOCK_FILE = "lock";

  /** The empty file with which an operator allows the next start to create a store. */
  public static final String CREATE_FILE = "create-store";

  /** The file that identifies a cluster node. */
  public static final String NODE_FILE = "replica.properties";

  /** The file that identifies a Spring service, which has this layout but no broker. */
  public static final String SERVICE_FILE = "service";

  /** The file that identifies a Spring service of 1.2, which it keeps until its upgrade. */
  public static final String XA_NODE_FILE = "node-id";

  /**
   * The file that keeps brokers from a store that was rolled back. It holds the KahaDB directory.
   */
  public static final String ROLLED_BACK_FILE = "rolled-back";

  /** The file in a rollback's KahaDB directory that holds the id of the exported store. */
  public static final String EXPORTED_FROM_FILE = "exported-from-levee";

  /** The name of an incomplete migration's store while the broker deletes it. */
  public static final String PARTIAL_STORE = STORE + ".partial";

  /** The store's collection in which a migration notes its progress. */
  public static final String MIGRATION_COLLECTION = "activemq.copy";

  private BrokerLayout() {}

  /** Returns the store in a broker's {@code directory}, or else {@code directory} itself. */
  public static Path storeIn(Path directory) {
    return Files.isDirectory(directory.resolve(STORE)) ? directory.resolve(STORE) : directory;
  }

  /** Whether {@code directory}, which may be missing, is where a broker keeps its store. */
  public static boolean isBrokersStore(Path directory) {
    Path store = directory.toAbsolutePath().normalize();
    return store.endsWith(STORE)
        && (Files.exists(store.resolveSibling(NAME_FILE))
            || Files.exists(store.resolveSibling(LOCK_FILE)));
  }

  /** Whether {@code store} is in the directory of a Spring service. */
  public static boolean isServicesStore(Path store) {
    Path path = store.toAbsolutePath().normalize();
    return (Files.isRegularFile(path.resolveSibling(SERVICE_FILE))
            || Files.exists(path.resolveSibling(XA_NODE_FILE)))
        && !isBrokersStore(store);
  }

  /**
   * Returns the broker's name if {@code directory} is a broker's directory or its store. The name
   * is the empty string if the broker has recorded none.
   */
  public static Optional<String> brokerOf(Path directory) throws IOException {
    Path store = storeIn(directory);
    if (isServicesStore(store) || (store.equals(directory) && !isBrokersStore(store))) {
      return Optional.empty();
    }
    Path file = store.toAbsolutePath().normalize().resolveSibling(NAME_FILE);
    return Optional.of(
        Files.isRegularFile(file)
            ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip()
            : "");
  }
}
