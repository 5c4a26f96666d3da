package io.levee.narayana.recovery;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.internal.jta.utils.XAUtils;
import io.levee.narayana.jdbc.Location;
import io.levee.narayana.jdbc.PreparedBranch;
import io.levee.narayana.jdbc.ServerSession;
import io.levee.narayana.recovery.Problems.Kind;
import io.levee.narayana.recovery.Problems.Problem;
import io.levee.store.BranchId;
import io.levee.store.PlainText;
import io.levee.store.worker.ConsumerLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/** One attempt to complete this node's branches in all databases. */
final class DatabasePass {

  private final Map<BranchId, Problem> problems = new LinkedHashMap<>();
  private final Set<BranchId> visited = new HashSet<>();
  private final List<DatabaseWatch> databases;
  private final List<InDoubtSurvey> surveys;
  private final Set<Uid> decisions;
  private final Path log;
  private final KeptDecisions kept;

  /** {@code decisions} must be listed first, so that their branches were prepared before. */
  DatabasePass(List<DatabaseWatch> databases, String node, Set<Uid> decisions, Path log) {
    this.databases = databases;
    this.decisions = decisions;
    this.log = log;
    kept = new KeptDecisions(log);
    surveys =
        databases.stream().flatMap(db -> InDoubtSurvey.take(db, node, decisions).stream()).toList();
  }

  Map<BranchId, Problem> problems() {
    return problems;
  }

  Optional<InDoubtSurvey> surveyOf(String database) {
    return surveys.stream().filter(each -> each.database().name().equals(database)).findAny();
  }

  boolean lists(Xid xid) {
    return !listing(InDoubtSurvey.idOf(xid)).isEmpty();
  }

  boolean listsBranchOf(Uid transaction) {
    return surveys.stream()
        .flatMap(survey -> survey.branches().values().stream())
        .anyMatch(branch -> InDoubtSurvey.transactionOf(branch.xid()).equals(transaction));
  }

  private List<InDoubtSurvey> listing(BranchId id) {
    return surveys.stream().filter(survey -> survey.branches().containsKey(id)).toList();
  }

  /** {@code last} is whether its decision awaits no other branch. */
  void commit(LoggedBranch branch, boolean last) {
    BranchId id = InDoubtSurvey.idOf(branch.xid());
    visited.add(id);
    Optional<InDoubtSurvey> own = surveyOf(branch.database());
    Optional<InDoubtSurvey> able =
        own.filter(survey -> canCommit(survey, id, branch))
            .or(() ->
                surveys.stream()
                    .filter(other -> standsIn(other, branch) && canCommit(other, id, branch))
                    .findFirst());
    if (able.isPresent()) {
      commit(able.get(), id, branch);
    } else if (own.filter(survey -> hasCommitted(survey, id, branch)).isPresent()) {
      branch.committed();
    } else if (Files.exists(confirmation(branch)) && listing(id).isEmpty()) {
      branch.committed();
      ConsumerLog.info(
          "Taking the XA branch %s for committed, as %s says.".formatted(id, confirmation(branch)));
    } else {
      problems.put(id, whyNotCommitted(id, branch, own, last));
    }
  }

  /** A database may have a new name. But another one may be a copy that has the branch too. */
  private boolean standsIn(InDoubtSurvey other, LoggedBranch branch) {
    return branch.location().map(other.connection().session()::isAt).orElse(!isRegistered(branch));
  }

  private boolean isRegistered(LoggedBranch branch) {
    return databases.stream().anyMatch(database -> database.name().equals(branch.database()));
  }

  private static boolean canCommit(InDoubtSurvey survey, BranchId id, LoggedBranch branch) {
    PreparedBranch listed = survey.branches().get(id);
    ServerSession session = survey.connection().session();
    return listed != null
        && listed.obstacle().isEmpty()
        && (!session.isReplica() || branch.location().filter(session::isSameServer).isPresent());
  }

  private static boolean hasCommitted(InDoubtSurvey survey, BranchId id, LoggedBranch branch) {
    ServerSession session = survey.connection().session();
    return !survey.branches().containsKey(id)
        && branch.location().map(session::covers).orElse(!session.isReplica());
  }

  private void commit(InDoubtSurvey survey, BranchId id, LoggedBranch branch) {
    if (awaitsItsSession(id, survey)) {
      return;
    }
    try {
      if (survey.connection().session().mayConfirmFalsely()) {
        kept.keep(branch.xid());
      }
      survey.connection().commit(survey.branches().get(id));
      branch.committed();
      ConsumerLog.info("Committed the XA branch %s in %s.".formatted(id, survey.database().name()));
    } catch (SQLException | XAException e) {
      if (e instanceof XAException outcome && isOutcome(outcome)) {
        branch.endedWith(outcome);
      } else {
        problems.put(id, refusal("commit", id, survey, e));
      }
    } catch (IOException e) {
      String message =
          "Cannot commit the XA branch %s until %s is writable: %s".formatted(id, log, e);
      problems.put(id, new Problem(Kind.FAILED, message));
    }
  }

  /**
   * Asks all databases, because another data source can list the branch too. A slow pass can
   * outlast the hold of a session that it has just killed. The open sessions of an unreachable data
   * source do not count, or they would block the branch until it is back.
   */
  private boolean awaitsItsSession(BranchId id, InDoubtSurvey survey) {
    boolean owned =
        Stream.concat(
                databases.stream().flatMap(database -> database.health().heldBack().stream()),
                surveys.stream()
                    .flatMap(each -> each.database().health().withOpenSession().stream()))
            .anyMatch(held -> InDoubtSurvey.idOf(held).equals(id));
    if (owned) {
      String message =
          ("Cannot complete the XA branch %s in %s, and keep trying: the session that prepared it"
                  + " was killed, but has not ended. Check the server's process list.")
              .formatted(id, survey.database().name());
      problems.put(id, new Problem(Kind.FAILED, message));
    }
    return owned;
  }

  private Problem whyNotCommitted(
      BranchId id, LoggedBranch branch, Optional<InDoubtSurvey> own, boolean last) {
    String subject = "Cannot commit the XA branch %s in %s".formatted(id, branch.database());
    if (branch.wrongStore().isPresent()) {
      return unreachable(subject + ": " + branch.wrongStore().get(), branch, last);
    }
    if (isRegistered(branch) && own.isEmpty()) {
      return new Problem(Kind.WAITING, subject);
    }
    Optional<String> obstacle = obstacle(id);
    if (obstacle.isPresent()) {
      return blocked(subject + ": " + obstacle.get());
    }
    String prepared = branch.location().map(Location::toString).orElse("an unrecorded server");
    String now =
        own.map(survey -> survey.connection().session())
            .map(s -> "recovery is on " + (s.isReplica() ? "the replica " : "") + s.location())
            .orElse("no database of that name is registered");
    String message =
        "%s: it was prepared on %s, but %s. Start the program with the earlier database and user."
            .formatted(subject, prepared, now);
    return unreachable(message, branch, last);
  }

  private Problem unreachable(String message, LoggedBranch branch, boolean last) {
    String discard =
        " If you have made sure that it has committed, delete the file %s below %s instead."
            .formatted(InDoubtSurvey.transactionOf(branch.xid()).fileStringForm(), log);
    String confirm =
        " If you have made sure that it has committed, create the empty file %s instead."
            .formatted(confirmation(branch));
    return new Problem(Kind.BLOCKED, message + (last ? discard : confirm));
  }

  /** Deleting a decision that a store still awaits would roll that store back. */
  private Path confirmation(LoggedBranch branch) {
    return log.resolve(HexFormat.of().formatHex(branch.xid().getBranchQualifier()) + ".committed");
  }

  private Optional<String> obstacle(BranchId id) {
    return listing(id).stream()
        .flatMap(survey -> survey.branches().get(id).obstacle().stream())
        .findFirst();
  }

  /** Another data source may be able to complete the branch, once it is reachable. */
  private Problem blocked(String message) {
    return new Problem(surveys.size() == databases.size() ? Kind.BLOCKED : Kind.WAITING, message);
  }

  /** Completes the branches that no log entry awaits. */
  void completeOrphans() throws ObjectStoreException {
    for (InDoubtSurvey survey : surveys) {
      for (BranchId id : survey.branches().keySet()) {
        if (visited.add(id)) {
          completeIfOrphan(id, survey);
        }
      }
    }
  }

  private void completeIfOrphan(BranchId id, InDoubtSurvey found) throws ObjectStoreException {
    String subject = "the XA branch %s in %s".formatted(id, found.database().name());
    Xid xid = found.branches().get(id).xid();
    Uid transaction = InDoubtSurvey.transactionOf(xid);
    boolean decided = kept.has(xid);
    String action = decided ? "commit" : "roll back";
    if (!decided && Decision.exists(transaction)) {
      problems.put(
          id,
          new Problem(
              decisions.contains(transaction) ? Kind.FAILED : Kind.WAITING,
              "Cannot complete %s: Narayana has logged a heuristic outcome. Resolve it by hand."
                  .formatted(subject)));
      return;
    }
    Optional<InDoubtSurvey> able =
        listing(id).stream()
            .filter(DatabasePass::isWritable)
            .filter(survey -> survey.branches().get(id).obstacle().isEmpty())
            .findFirst();
    if (able.isEmpty()) {
      String message = "Cannot " + action + " " + subject;
      problems.put(
          id,
          obstacle(id)
              .filter(why -> listing(id).stream().anyMatch(DatabasePass::isWritable))
              .map(why -> blocked(message + ": " + why))
              .orElse(new Problem(Kind.WAITING, message))); // for the primary, or a promotion
      return;
    }
    if (awaitsItsSession(id, able.get())) {
      return;
    }
    try {
      PreparedBranch branch = able.get().branches().get(id);
      if (decided) {
        able.get().connection().commit(branch);
        ConsumerLog.warn(
            "Committed %s again: the server had confirmed that without doing it."
                .formatted(subject));
      } else {
        rollBack(able.get(), branch, subject);
      }
    } catch (SQLException | XAException e) {
      problems.put(id, refusal(action, id, able.get(), e));
    }
  }

  /** Only the log of the other node can tell the outcome, so recovery never completes them. */
  void reportForeign() {
    for (InDoubtSurvey survey : surveys) {
      if (isWritable(survey)) {
        survey
            .foreign()
            .forEach(xid -> problems.putIfAbsent(InDoubtSurvey.idOf(xid), foreign(survey, xid)));
      }
    }
  }

  private static Problem foreign(InDoubtSurvey survey, Xid xid) {
    ServerSession session = survey.connection().session();
    return new Problem(
        Kind.FOREIGN,
        ("The node '%s' has left an XA branch prepared in %s, where it keeps its rows locked. Start"
                + " that node with its transaction log, and it completes the branch. If that log is"
                + " lost, commit the branch if another part of its transaction has committed, and"
                + " otherwise roll it back. As the database user that prepared it, %s")
            .formatted(
                PlainText.of(String.valueOf(XAUtils.getXANodeName(xid))),
                survey.database().name(),
                session
                    .completion("COMMIT", xid)
                    .map(sql ->
                        "run %s or %s"
                            .formatted(sql, session.completion("ROLLBACK", xid).orElseThrow()))
                    .orElse(
                        "end the XID %s with the database's tools."
                            .formatted(InDoubtSurvey.idOf(xid)))));
  }

  private static boolean isWritable(InDoubtSurvey survey) {
    return !survey.connection().session().isReplica();
  }

  private static void rollBack(InDoubtSurvey survey, PreparedBranch branch, String subject)
      throws SQLException, XAException {
    try {
      survey.connection().rollback(branch);
      ConsumerLog.info("Rolled back %s, which had no commit decision.".formatted(subject));
    } catch (XAException e) {
      if (!isOutcome(e)) {
        throw e;
      }
      ConsumerLog.error(
          "Recovery should roll back %s, but it has ended with the XA code %d. Check its rows."
              .formatted(subject, e.errorCode),
          e);
      survey.connection().forget(branch.xid());
    }
  }

  /** Any other error leaves the branch open. MariaDB even reports XAER_NOTA for a listed one. */
  private static boolean isOutcome(XAException error) {
    return (error.errorCode >= XAException.XA_HEURMIX && error.errorCode <= XAException.XA_HEURHAZ)
        || (error.errorCode >= XAException.XA_RBBASE && error.errorCode <= XAException.XA_RBEND);
  }

  private static Problem refusal(
      String action, BranchId id, InDoubtSurvey survey, Exception failure) {
    return new Problem(
        Kind.FAILED,
        ("Cannot %s the XA branch %s in %s, and keep trying. If the session that prepared it still"
                + " exists in the server, stop this program, end that session, and start the"
                + " program once the session is gone. The server says: %s")
            .formatted(action, id, survey.database().name(), Problems.describe(failure)));
  }
}
