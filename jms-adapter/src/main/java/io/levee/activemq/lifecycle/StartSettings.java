package io.levee.activemq.lifecycle;

import io.levee.activemq.limit.TransactionLimits;
import io.levee.activemq.transaction.InDoubt;
import io.levee.leveldb.StoreOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    SystemUsage usage) {

  /** Refuses a retirement that would silently not happen. */
  public StartSettings {
    if (retireCopyFrom.orElse(false) && copyFrom.isEmpty()) {
      throw new IllegalArgumentException(
          "retireCopyFrom needs copyFrom. Remove both if the old store is retired; otherwise set both.");
    }
  }
}
