package io.levee.narayana;

import io.levee.narayana.jdbc.DatabaseBranch;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.jdbc.Outage;
import io.levee.store.StoreException;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.tm.LastResource;

/**
 * The store's branch of a consumer's job, and the errors that decide what becomes of the job.
 *
 * <p>{@link LastResource} only orders it last; it still commits in two phases. If a database
 * refuses to prepare, the store has therefore not prepared. The rollback of a prepared branch would
 * offer the message to other workers before its failure is recorded.
 */
final class JobBranch extends StoreBranch implements LastResource {

  /** Doubles with each lost run, so that a slow prepare succeeds in the end. */
  private static final long XA_CALL_SECONDS = 10;

  private final List<DatabaseBranch> nested = new CopyOnWriteArrayList<>();
  private final long beginNanos = System.nanoTime();
  private final long earlierWaitNanos = DatabasePool.waitedNanos();
  private volatile StoreException refusal;
  private final AtomicReference<Outage> noted = new AtomicReference<>();
  private volatile boolean rejected;
  private volatile Object position; // null before the handler runs
  private volatile int lostRuns;

  JobBranch(RegisteredStore store, XAResource resource, List<DatabaseBranch> databases) {
    super(store, resource, databases);
  }

  /** Notes which message the job handles, and its number of {@link LostRuns}. */
  void handles(Object message, int earlierLostRuns) {
    position = message;
    lostRuns = earlierLostRuns;
  }

  Object position() {
    return position;
  }

  /** Prepares a borrowed connection for the job's own transaction, or releases it and throws. */
  void adopt(DatabaseBranch branch) throws SQLException {
    branch.requireTwoPhaseCommit();
    branch.limitXaCalls(XA_CALL_SECONDS << Math.min(lostRuns, 20));
    branch.reportMissingAsHazard(); // otherwise the job could run twice
  }

  /** Returns the open branches of the handler's own transactions, for the caller to update. */
  List<DatabaseBranch> nested() {
    return nested;
  }

  List<DatabaseBranch> allDatabases() {
    return Stream.concat(databases().stream(), nested.stream()).toList();
  }

  void note(Outage outage) {
    noted.updateAndGet(
        known -> known == null || (outage.certain() && !known.certain()) ? outage : known);
  }

  /** Notes that the handler has rejected the job, which it may do in an outage too. */
  void rejected() {
    rejected = true;
  }

  /** Returns why a database is to blame for the rollback. The handler may have caught the error. */
  Optional<Outage> outage(boolean timedOut) {
    long waitedNanos = DatabasePool.waitedNanos() - earlierWaitNanos;
    if (timedOut && waitedNanos > (System.nanoTime() - beginNanos) / 10) {
      note(new Outage("The job has timed out after a wait at the connection limit.", null, false));
    }
    return Stream.concat(
            Stream.ofNullable(noted.get()),
            allDatabases().stream().flatMap(database -> database.outage(timedOut).stream()))
        .filter(outage -> !rejected)
        .max(Comparator.comparing(Outage::certain));
  }

  /** Returns why the store did not prepare, or did not commit in one phase. */
  Optional<StoreException> refusal() {
    return Optional.ofNullable(refusal);
  }

  @Override
  public int prepare(Xid xid) throws XAException {
    dropLateInterrupt();
    try {
      return super.prepare(xid);
    } catch (XAException e) {
      throw noted(e);
    }
  }

  @Override
  public void commit(Xid xid, boolean onePhase) throws XAException {
    dropLateInterrupt();
    try {
      super.commit(xid, onePhase);
    } catch (XAException e) {
      throw onePhase ? noted(e) : e;
    }
  }

  @Override
  public void rollback(Xid xid) throws XAException {
    dropLateInterrupt();
    super.rollback(xid);
  }

  /** It was meant for the handler, and would leave the message held until the next scan. */
  private static void dropLateInterrupt() {
    Thread.interrupted();
  }

  private XAException noted(XAException failure) {
    if (failure.getCause() instanceof StoreException cause) {
      refusal = cause;
    }
    return failure;
  }
}
