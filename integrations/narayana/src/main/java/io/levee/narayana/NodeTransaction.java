package io.levee.narayana;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.coordinator.ActionStatus;
import com.arjuna.ats.arjuna.coordinator.BasicAction;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import com.arjuna.ats.internal.jta.xa.XID;
import com.arjuna.ats.jta.xa.XAModifier;
import com.arjuna.ats.jta.xa.XidImple;
import io.levee.narayana.jdbc.DatabasePool;
import jakarta.transaction.SystemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A transaction with its instance's node identifier and log, in place of the static ones. */
final class NodeTransaction extends TransactionImple {

  private final BasicAction action = BasicAction.Current();
  final NarayanaRuntime runtime;

  /** Empty unless the manager reserves connections. */
  volatile Map<DatabasePool, DatabasePool.Reservation> reservations = Map.of();

  /** What the commit has thrown, before a framework translated it; otherwise null. */
  volatile Exception commitFailure;

  /** Unbinds a framework's state from the thread, and returns what binds it again. */
  volatile Supplier<Runnable> onSuspend = () -> () -> {};

  volatile Runnable onResume = () -> {};

  /** Runs whenever the status is read, as a JPA provider does when it joins and works. */
  volatile Runnable onStatus = () -> {};

  private NodeTransaction(NarayanaRuntime runtime, int timeoutSeconds) {
    super(timeoutSeconds);
    this.runtime = runtime;
  }

  static NodeTransaction begin(NarayanaRuntime runtime, int timeoutSeconds) {
    NodeTransaction transaction = new NodeTransaction(runtime, timeoutSeconds);
    putTransaction(transaction);
    return transaction;
  }

  @Override
  public int getStatus() throws SystemException {
    onStatus.run();
    return super.getStatus();
  }

  boolean isActiveOnThisThread() {
    return action.equals(BasicAction.Current()) && action.status() == ActionStatus.RUNNING;
  }

  boolean isRolledBack() {
    int status = action.status();
    return status == ActionStatus.ABORTING || status == ActionStatus.ABORTED;
  }

  boolean isCommitted() {
    return commitFailure == null && action.status() == ActionStatus.COMMITTED;
  }

  /** Narayana's global id is the transaction's UID, followed by the node identifier. */
  @Override
  protected Xid createXid(boolean branch, XAModifier modifier, XAResource resource)
      throws IOException, ObjectStoreException {
    Xid usual = super.createXid(branch, modifier, resource);
    if (!(usual instanceof XidImple)) {
      return usual; // a driver's own class, from the modifier
    }
    byte[] node = runtime.node().getBytes(StandardCharsets.UTF_8);
    byte[] qualifier = usual.getBranchQualifier();
    XID own = new XID();
    own.formatID = usual.getFormatId();
    own.gtrid_length = Uid.UID_SIZE + node.length;
    own.bqual_length = qualifier.length;
    ByteBuffer.wrap(own.data).put(get_uid().getBytes()).put(node).put(qualifier);
    return new XidImple(own);
  }
}
