package io.levee.activemq.lifecycle;

import static io.levee.leveldb.engine.directory.BrokerLayout.NODE_FILE;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.schema.MigrationNotes;
import io.levee.activemq.transaction.InDoubt;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses settings that do not go with replication, before anything is changed. */
public final class ReplicationRules {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private ReplicationRules() {}

  /** Checks the other settings of a broker that has {@code nodeId} and {@code peers}. */
  public static void checkReplicated(
      StartSettings settings, boolean customLocker, boolean deleteAllMessages) throws IOException {
    refuseIf(
        !settings.waitForLock(),
        "useLock=false",
        "Only the leader may run its broker. Remove the setting.");
    refuseIf(
        customLocker,
        "A custom locker",
        "The Raft leadership is the broker's lock. Remove the locker.");
    refuseIf(
        deleteAllMessages,
        "deleteAllMessagesOnStartup",
        "Every failover would delete the cluster's messages. Remove the setting, and purge the"
            + " destinations on the leader.");
    refuseIf(
        settings.copyFrom().isPresent(),
        "copyFrom",
        "Migrate on one broker without nodeId and peers. Then remove copyFrom and add them; the"
            + " other nodes copy that store.");
    refuseIf(
        settings.inDoubt() != InDoubt.KEEP,
        "inDoubtAtStart other than keep",
        "Every failover would force the outcome of running XA transactions. Remove the setting, and"
            + " end abandoned branches over JMX.");
    Path storeDirectory = settings.storeDirectory();
    if (!Files.exists(storeDirectory.resolveSibling(NODE_FILE))
        && holdsIncompleteMigration(settings)) {
      throw new IOException(
          ("The store in %s holds an incomplete migration, and cannot start a cluster. Finish the"
                  + " migration with copyFrom, and without nodeId and peers.")
              .formatted(storeDirectory));
    }
  }

  private static boolean holdsIncompleteMigration(StartSettings settings) {
    Path storeDirectory = settings.storeDirectory();
    if (MigrationNotes.wasRestarting(storeDirectory)) {
      return true;
    }
    if (!Files.isDirectory(storeDirectory)) {
      return false;
    }
    try (MessageStore store =
        LevelDbMessageStore.openReadOnly(storeDirectory, settings.options())) {
      return MigrationNotes.isIncomplete(store);
    } catch (StoreException e) { // the node opens it next, and reports why it cannot
      LOG.debug("Cannot check {} for an incomplete migration", storeDirectory, e);
      return false;
    }
  }

  private static void refuseIf(boolean present, String setting, String remedy) throws IOException {
    if (present) {
      throw new IOException(setting + " cannot be used with replication. " + remedy);
    }
  }

  /** Refuses a node's directory to a single broker, which could delete or repair its store. */
  public static void checkSingle(Path directory) throws IOException {
    if (Files.exists(directory.resolve(NODE_FILE))) {
      throw new IOException(
          ("The directory %s belongs to a node of a cluster, but nodeId and peers are not set. Set"
                  + " them, or run 'levee cluster detach' to make it a single store.")
              .formatted(directory));
    }
  }
}
