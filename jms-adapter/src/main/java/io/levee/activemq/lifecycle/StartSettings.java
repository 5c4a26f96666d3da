package io.levee.activemq.lifecycle;

import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.migration.UnreadJournals;
import io.levee.activemq.transaction.InDoubt;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.leveldb.engine.directory.BrokerLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.usage.SystemUsage;

/**
 * The adapter's properties at the moment it starts.
 *
 * @param storeDirectory the directory of the store, inside the adapter's directory
 * @param options the options to open the store with
 * @param waitForLock whether to wait while another process has the store open
 * @param brokerName the name to record beside the store; empty without a broker
 * @param otherBroker what to do if the recorded name differs
 * @param inDoubt what to do with in-doubt XA branches
 * @param limits the size limits of messages and transactions
 * @param earlyBodyBytes the largest body for concurrent store and dispatch; negative for none
 * @param copyFrom the store to migrate from
 * @param copyFromIgnores directories whose journals the migration may leave unread
 * @param retireCopyFrom whether to retire that store at once, or never; empty for the first commit
 * @param createIfMissing whether to create a missing store; empty if the broker never had one
 * @param wipes whether {@code deleteAllMessagesOnStartup} is set
 * @param replicated whether the broker is a node of a cluster
 * @param foreignLocker whether the locker is neither a lock file's, nor for a node the leadership
 * @param faults what is wrong with the other settings
 * @param usage the broker's limits, or null
 */
public record StartSettings(
    Path storeDirectory,
    StoreOptions options,
    boolean waitForLock,
    String brokerName,
    OtherBroker otherBroker,
    InDoubt inDoubt,
    TransactionLimits limits,
    long earlyBodyBytes,
    Optional<PersistenceAdapter> copyFrom,
    List<Path> copyFromIgnores,
    Optional<Boolean> retireCopyFrom,
    Optional<Boolean> createIfMissing,
    boolean wipes,
    boolean replicated,
    boolean foreignLocker,
    List<String> faults,
    SystemUsage usage) {

  /** The adapter's directory. */
  Path home() {
    return storeDirectory.getParent();
  }

  /** The file with which an operator allows one start to create a store. */
  Path createRequest() {
    return home().resolve(BrokerLayout.CREATE_FILE);
  }

  /** Whether a migration's source must be retired although {@code copyFrom} was removed. */
  boolean retiresUnusedSource() {
    return copyFrom.isEmpty() && !wipes && retireCopyFrom.orElse(true);
  }

  UnreadJournals unreadJournals(BrokerService broker) {
    return new UnreadJournals(
        broker, copyFromIgnores, options.archive().map(ArchiveOptions::directory));
  }
}
