package io.levee.activemq.migration;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories that are retired with a source. In {@code data/kahadb}, ActiveMQ's own {@code
 * activemq.xml} would start an empty broker. The scheduler's would fire its old jobs again after a
 * rollback.
 */
final class OtherDirectories {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private OtherDirectories() {}

  /** Blocks those that hold no other store. {@code broker} may be null. */
  static void block(BrokerService broker, Path storeDirectory) {
    if (broker == null) {
      return;
    }
    try {
      blockScheduler(broker, storeDirectory);
      blockDefault(
          broker.getDataDirectoryFile().toPath().toAbsolutePath().resolve("kahadb"),
          storeDirectory);
    } catch (IOException e) { // where a marker cannot be written, KahaDB cannot write either
      LOG.warn("Cannot retire the scheduler's or the default KahaDB directory: {}", e.toString());
    }
  }

  private static void blockScheduler(BrokerService broker, Path storeDirectory) throws IOException {
    Optional<FormerDirectory> jobs = UnreadJournals.scheduler(broker);
    if (jobs.isPresent()
        && !JournalBlocker.isBlocked(jobs.get().path())
        && jobs.get().target().isPresent()
        // A jobSchedulerStore of the user's may go on using that directory.
        && (!broker.isSchedulerSupport()
            || broker.getJobSchedulerStore() instanceof StoredJobSchedulers)) {
      JournalBlocker.block(jobs.get(), storeDirectory);
    }
  }

  private static void blockDefault(Path path, Path storeDirectory) throws IOException {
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
