package io.levee.activemq.replication;

import io.levee.activemq.lifecycle.StartSettings;
import io.levee.activemq.xa.InDoubt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Refuses settings that do not go with replication, before anything is changed. */
public final class ReplicationRules {

  private static final String NODE_FILE = "replica.properties";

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
