package io.levee.narayana;

import com.arjuna.ats.arjuna.AtomicAction;
import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.coordinator.ActionStatus;
import com.arjuna.ats.arjuna.coordinator.BasicAction;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.internal.jta.resources.arjunacore.SynchronizationImple;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionImple;
import com.arjuna.ats.internal.jta.xa.XID;
import com.arjuna.ats.jta.xa.XAModifier;
import com.arjuna.ats.jta.xa.XidImple;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.store.worker.ConsumerLog;
import jakarta.transaction.SystemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A transaction with its instance's node identifier and log, in place of the static ones. */
final class NodeTransaction extends TransactionImple {

  private final BasicAction action = BasicAction.Current();
  final NarayanaRuntime runtime;

  /** Unlike a synchronization, this takes actions also once the transaction is rollback-only. */
  final CompletableFuture<Void> completed = new CompletableFuture<>();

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
    Runnable complete = () -> transaction.completed.complete(null);
    ((AtomicAction) transaction.action)
        .addSynchronization(new SynchronizationImple(new Enlistments.AfterCompletion(complete)));
    return transaction;
  }

  @Override
  public int getStatus() throws SystemException {
    onStatus.run();
    return super.getStatus();
  }

  boolean isRollbackOnly() {
    return action.status() == ActionStatus.ABORT_ONLY;
  }

  /**
   * Stands in for the enlistment, which Narayana refuses once the transaction is rollback-only. The
   * branch is rolled back with the transaction, and then {@code release} runs.
   */
  void startUntilRollback(XAResource resource, Runnable release) throws XAException {
    Xid xid = new XidImple(get_uid(), true, 0); // never prepared, so no recovery sees it
    resource.setTransactionTimeout(((AtomicAction) action).getTimeout());
    resource.start(xid, XAResource.TMNOFLAGS);
    var _ =
        completed.thenRun(() -> rollBack(resource, xid)).whenComplete((none, e) -> release.run());
  }

  private static void rollBack(XAResource resource, Xid xid) {
    try {
      try {
        resource.end(xid, XAResource.TMFAIL);
      } catch (XAException e) {
        if (e.errorCode != XAException.XA_RBROLLBACK) { // the usual answer of a store
          throw e;
        }
      }
      resource.rollback(xid);
    } catch (XAException | RuntimeException e) {
      ConsumerLog.warn("Cannot roll back in %s, but nothing commits there.".formatted(resource), e);
    }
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
