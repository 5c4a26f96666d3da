package io.levee.activemq.xa;

import io.levee.activemq.access.StoreGate;
import java.io.IOException;

/** Reaches the store that is open now. Each method throws while the adapter is stopped. */
public interface BranchAccess {

  StoreGate gate() throws IOException;

  PreparedBranches prepared() throws IOException;
}
