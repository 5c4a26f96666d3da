package io.levee.activemq.transaction;

import io.levee.activemq.access.StoreGate;
import java.io.IOException;
import org.apache.activemq.command.TransactionId;

/** Reaches the store that is open now. Each method throws while the adapter is stopped. */
public interface BranchAccess {

  StoreGate gate() throws IOException;

  PreparedBranches prepared() throws IOException;

  /** Drops the operations of a transaction that is not prepared. */
  void discardCollected(TransactionId id) throws IOException;
}
