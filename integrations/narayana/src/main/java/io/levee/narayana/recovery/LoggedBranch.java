package io.levee.narayana.recovery;

import io.levee.narayana.jdbc.Location;
import java.util.Optional;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A database's branch in a {@link Decision}. Recovery commits it first. When Narayana then replays
 * the decision, this resource only reports the result.
 */
final class LoggedBranch implements XAResource {

  private final TransactionRecovery recovery;
  private final Xid xid;
  private final String database;
  private final Optional<Location> location;
  private final Optional<String> wrongStore;
  private boolean ended;
  private XAException heuristic; // null unless the database has reported one

  /** {@code database} is null if the resource was enlisted without a name. */
  LoggedBranch(
      TransactionRecovery recovery,
      Xid xid,
      String database,
      Optional<Location> location,
      Optional<String> wrongStore) {
    this.recovery = recovery;
    this.xid = xid;
    this.database = database;
    this.location = location;
    this.wrongStore = wrongStore;
  }

  Xid xid() {
    return xid;
  }

  String database() {
    return database;
  }

  /** Empty in an entry of 1.0.0, and for a resource that the application has enlisted. */
  Optional<Location> location() {
    return location;
  }

  /** Returns what to do if this is instead the branch of a store that has been exchanged. */
  Optional<String> wrongStore() {
    return wrongStore;
  }

  void committed() {
    ended = true;
  }

  void endedWith(XAException outcome) {
    ended = true;
    heuristic = outcome;
  }

  boolean isOpenInDatabase() {
    return !ended && wrongStore.isEmpty();
  }

  boolean hasEnded() {
    return ended;
  }

  @Override
  public void commit(Xid id, boolean onePhase) throws XAException {
    if (!ended) {
      throw retryLater();
    }
    if (heuristic != null) {
      throw heuristic;
    }
  }

  @Override
  public void rollback(Xid id) throws XAException {
    throw retryLater();
  }

  private XAException retryLater() {
    XAException retry = new XAException("The branch in " + database + " is still in doubt");
    retry.errorCode = XAException.XAER_RMFAIL;
    return retry;
  }

  @Override
  public void forget(Xid id) throws XAException {
    recovery.forget(this);
  }

  @Override
  public void start(Xid id, int flags) throws XAException {
    throw new XAException(XAException.XAER_PROTO);
  }

  @Override
  public void end(Xid id, int flags) throws XAException {
    throw new XAException(XAException.XAER_PROTO);
  }

  @Override
  public int prepare(Xid id) throws XAException {
    throw new XAException(XAException.XAER_PROTO);
  }

  @Override
  public Xid[] recover(int flags) {
    return new Xid[0];
  }

  @Override
  public boolean isSameRM(XAResource other) {
    return equals(other);
  }

  @Override
  public int getTransactionTimeout() {
    return 0;
  }

  @Override
  public boolean setTransactionTimeout(int seconds) {
    return false;
  }

  @Override
  public String toString() {
    return String.valueOf(database);
  }
}
