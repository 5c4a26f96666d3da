package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.activemq.broker.BrokerService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The KahaDB directory of ActiveMQ's own {@code activemq.xml}. If the retired store is elsewhere,
 * that configuration would start an empty broker here.
 */
final class StockDirectory {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private StockDirectory() {}

  /** Blocks the directory unless it holds another store. {@code broker} may be null. */
  static void block(BrokerService broker, Path storeDirectory) {
    if (broker == null) {
      return;
    }
    Path path = broker.getDataDirectoryFile().toPath().toAbsolutePath().resolve("kahadb");
    try {
      block(path, storeDirectory);
    } catch (IOException e) { // where the marker cannot be written, KahaDB cannot write either
      LOG.warn("Cannot block {} for ActiveMQ's default configuration: {}", path, e.toString());
    }
  }

  private static void block(Path path, Path storeDirectory) throws IOException {
    FormerDirectory directory = new FormerDirectory(path);
    if (JournalBlocker.isBlocked(path)) {
      return;
    }
    if (directory.isUsed() || storeDirectory.normalize().startsWith(path.normalize())) {
      LOG.warn(
          "{} holds another store and is not retired. ActiveMQ's default configuration would start on it.",
          path);
    } else {
      JournalBlocker.block(directory, storeDirectory);
    }
  }
}
