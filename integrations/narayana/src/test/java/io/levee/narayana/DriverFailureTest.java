package io.levee.narayana;

import static javax.transaction.xa.XAException.XAER_RMERR;
import static javax.transaction.xa.XAException.XAER_RMFAIL;
import static javax.transaction.xa.XAException.XA_HEURHAZ;
import static javax.transaction.xa.XAException.XA_HEURRB;
import static javax.transaction.xa.XAException.XA_RBROLLBACK;
import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import io.levee.dtx.narayana.NamedResource;
import io.levee.narayana.jdbc.DatabaseBranch;
import io.levee.narayana.jdbc.DatabasePool;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Failures that H2 cannot produce, on a {@link StubDatabase}. */
@Timeout(60)
final class DriverFailureTest {

  private record TestXid(int getFormatId, String id) implements Xid {
    @Override
    public byte[] getGlobalTransactionId() {
      return id.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] getBranchQualifier() {
      return new byte[] {1};
    }
  }

  private final StubDatabase database = new StubDatabase();

  @AutoClose
  private final DatabasePool pool =
      new DatabasePool("stub", database.source, 30, Narayana.DEFAULT_MAX_WAIT);

  private final Xid xid = new TestXid(1, "branch");

  @Test
  @Tag("slow")
  void recoveryCommitsAfterItsOwnConnectionFailsToo(@TempDir Path log) throws Exception {
    StubDatabase other = new StubDatabase();
    try (Narayana narayana =
        Narayana.builder(log, "failures")
            .database("other", other.source)
            .database("stub", database.source)
            .start()) {
      database.beforeSecondPhase = database::terminateSessions;
      narayana.transact(() -> {
        narayana.connection(other.source);
        narayana.connection(database.source);
      });
      NarayanaTimers.runFullScan();
      assertThat(database.prepared).hasSize(1);

      database.beforeSecondPhase = () -> {};
      RecoveryManager.manager().scan();
      assertThat(database.outcomes).containsExactly("commit");
      assertThat(other.outcomes).containsExactly("commit");
    }
  }

  @Test
  @Tag("slow")
  void anyResourceIsRecoveredSoonAfterItsCommitFails(@TempDir Path log) throws Exception {
    XAResource broker =
        new NamedResource("broker", database.source.getXAConnection().getXAResource());
    XAResourceRecoveryHelper helper =
        new XAResourceRecoveryHelper() {
          @Override
          public boolean initialise(String parameter) {
            return true;
          }

          @Override
          public XAResource[] getXAResources() {
            return new XAResource[] {broker};
          }
        };
    StubDatabase other = new StubDatabase();
    try (Narayana narayana =
        Narayana.builder(log, "failures")
            .database("other", other.source)
            .recoverWith(helper)
            .start()) {
      NarayanaTimers.runFullScan(); // the next periodic scan is now two minutes away
      database.beforeSecondPhase =
          () -> {
            database.beforeSecondPhase = () -> {};
            fail(XAER_RMFAIL);
          };

      narayana.transact(() -> {
        narayana.connection(other.source);
        narayana.transactionManager().getTransaction().enlistResource(broker);
      });

      await().untilAsserted(() -> assertThat(database.outcomes).containsExactly("commit"));
    }
  }

  @Test
  void secondPhaseIsRetriedWhileTheBranchIsPrepared() throws Exception {
    DatabaseBranch branch = prepare();
    database.terminateSessions();
    assertSecondPhaseFails(branch, XAER_RMFAIL);

    database.errorCode = XAResource.XA_OK; // as in H2
    assertSecondPhaseFails(branch, XAER_RMFAIL);
  }

  @Test
  void secondPhaseIsRetriedAfterAnErrorOnAWorkingConnection() throws Exception {
    database.beforeSecondPhase = () -> fail(XAER_RMERR);
    assertSecondPhaseFails(prepare(), XAER_RMFAIL);
  }

  @Test
  void failedCommitThatH2WouldRollBackOnCloseIsReported() throws Exception {
    DatabaseBranch branch = prepare();
    database.beforeSecondPhase = () -> fail(XAResource.XA_OK);
    assertFails(() -> branch.commit(xid, false), XA_HEURHAZ);
  }

  @Test
  void secondPhaseIsRetriedWhileTheDatabaseIsDown() throws Exception {
    DatabaseBranch branch = prepare();
    database.terminateSessions();
    database.down = true;
    assertSecondPhaseFails(branch, XAER_RMFAIL);
  }

  @Test
  void branchThatAnOperatorResolvedIsReported() throws Exception {
    DatabaseBranch branch = prepare();
    database.prepared.clear();
    database.prepared.add(new TestXid(1, "another"));
    assertSecondPhaseFails(branch, XAER_RMERR);

    database.errorCode = XAResource.XA_OK;
    assertSecondPhaseFails(branch, XA_HEURHAZ);

    database.errorCode = XAER_RMERR;
    database.terminateSessions();
    assertSecondPhaseFails(branch, XA_HEURHAZ);
  }

  @Test
  void heuristicOutcomeIsReportedAlthoughTheDatabaseListsTheBranch() throws Exception {
    database.beforeSecondPhase = () -> fail(XA_HEURRB);
    assertSecondPhaseFails(prepare(), XA_HEURRB);
  }

  @Test
  void rollbackAfterAFailedPrepareIsNotHeuristic() throws Exception {
    DatabaseBranch branch = start();
    branch.end(xid, TMSUCCESS);
    database.afterPrepare = () -> fail(XAER_RMFAIL);
    assertFails(() -> branch.prepare(xid), XAER_RMFAIL);
    database.prepared.clear();

    assertFails(() -> branch.rollback(xid), XAER_RMFAIL);
  }

  @Test
  @Tag("slow")
  void fetchThatIgnoresTheCancelIsAborted() throws Exception {
    DatabaseBranch branch = start();
    ResultSet rows = branch.connection().createStatement().executeQuery("select");
    FutureTask<Throwable> fetch = new FutureTask<>(() -> catchThrowable(rows::next));
    new Thread(fetch).start();
    database.fetching.acquire();

    assertFails(() -> branch.end(xid, TMSUCCESS), XA_RBROLLBACK);
    branch.end(xid, TMFAIL);
    branch.rollback(xid);
    branch.release();

    assertThat(fetch.get()).isInstanceOf(SQLException.class);
    assertThat(start().connection().isClosed()).isFalse();
  }

  @Test
  void autoCommitIsOffInEveryBranch() throws Exception {
    DatabaseBranch branch = prepare();
    branch.commit(xid, false);
    branch.release();

    assertThat(start().connection().getAutoCommit()).as("reused").isFalse();
    assertThat(start().connection().getAutoCommit()).as("new").isFalse();
  }

  private DatabaseBranch start() throws SQLException, XAException {
    DatabaseBranch branch = pool.borrow();
    branch.start(xid, TMNOFLAGS);
    return branch;
  }

  private DatabaseBranch prepare() throws SQLException, XAException {
    DatabaseBranch branch = start();
    branch.end(xid, TMSUCCESS);
    branch.prepare(xid);
    return branch;
  }

  private static void fail(int errorCode) throws XAException {
    throw new XAException(errorCode);
  }

  private void assertSecondPhaseFails(XAResource resource, int errorCode) {
    assertFails(() -> resource.commit(xid, false), errorCode);
    assertFails(() -> resource.rollback(xid), errorCode);
  }

  private static void assertFails(ThrowingCallable call, int errorCode) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            XAException.class, e -> assertThat(e.errorCode).isEqualTo(errorCode));
  }
}
