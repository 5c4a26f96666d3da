package io.levee.activemq.transaction;

import io.levee.activemq.access.StoreAccess;
import io.levee.activemq.access.StoreGate;
import io.levee.activemq.limit.TransactionLimits;
import io.levee.leveldb.StoreOptions;
import java.io.IOException;

/** The store that is open now, and its settings. Only the settings outlast the adapter's stop. */
public interface BranchAccess extends StoreAccess {
  StoreGate gate() throws IOException;

  TransactionStoreAdapter transactions() throws IOException;

  PreparedBranches prepared() throws IOException;

  StoreOptions options();

  TransactionLimits limits();
}
