package io.levee.narayana.recovery;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.arjuna.exceptions.ObjectStoreException;
import com.arjuna.ats.arjuna.objectstore.RecoveryStore;
import com.arjuna.ats.internal.jta.resources.arjunacore.XAResourceRecord;
import io.levee.narayana.jdbc.DatabaseHealth;
import io.levee.narayana.jdbc.DatabasePool;
import io.levee.narayana.jdbc.Location;
import io.levee.narayana.jdbc.RecoveryConnection;
import io.levee.store.BranchId;
import io.levee.store.XaRecoveryStatus;
import io.levee.store.worker.ConsumerLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Replays the transaction log, in Narayana's periodic scan and whenever a failure asks for it. Each
 * database has a thread that connects to it. So one that does not answer delays the others only
 * until its open connection times out.
 */
public final class TransactionRecovery {

  /** Which decisions a pass replays. A replay that fails logs warnings. */
  private enum Scope {
    /** Those that await a database. */
    DATABASES,
    /** Also those that await a store or another resource. */
    RESOURCES,
    /** Also those with only heuristic outcomes. */
    ALL
  }

  private static final int CONNECT_SECONDS = 10;

  private final Object lock = new Object(); // held for a whole pass
  private final Map<Uid, Scope> scopes = new HashMap<>(); // of the decisions read so far
  private final StoreIds stores = new StoreIds();
  private final Problems problems = new Problems();
  private final List<RecoveryTimer> timers = new ArrayList<>();
  private final RecoveryTimer otherResources;
  private final List<DatabaseWatch> databases;
  private final ResourceScan resources;
  private final String node;
  private final Path log;
  private final RecoveryStore entries;
  private DatabasePass current; // null between passes
  private boolean closed;
  private volatile XaRecoveryStatus branches = new XaRecoveryStatus(List.of(), 0, List.of());

  /** {@code entries} is the open transaction log in the directory {@code log}. */
  public TransactionRecovery(
      Path log, RecoveryStore entries, String node, Collection<DatabasePool> pools) {
    this.log = log;
    this.entries = entries;
    this.node = node;
    databases =
        pools.stream().map(pool -> new DatabaseWatch(pool, lock, this::recoverDatabases)).toList();
    databases.forEach(database -> timers.add(database.timer()));
    otherResources = new RecoveryTimer("levee-xa-recovery", this::recoverOtherResources);
    timers.add(otherResources);
    resources = ResourceScan.instance();
  }

  String node() {
    return node;
  }

  boolean isReplaying() {
    return Thread.holdsLock(lock);
  }

  public StoreIds stores() {
    return stores;
  }

  /** Call it after the first scan, when every resource is registered. */
  public void start() {
    timers.forEach(RecoveryTimer::start);
  }

  /** Asks for recovery after any resource has failed in the second phase. */
  public void request() {
    otherResources.request();
  }

  /** This node's part of Narayana's scan. */
  void scan() {
    connectAll();
    synchronized (lock) {
      pass(Scope.ALL);
      if (!problems.isEmpty()) {
        databases.forEach(database -> database.timer().request());
      }
    }
  }

  /** Stops waiting for a silent database, because a start and a close wait for the scan. */
  private void connectAll() {
    CompletableFuture<?>[] attempts =
        databases.stream()
            .map(database ->
                CompletableFuture.runAsync(database::connect, TransactionRecovery::startDaemon))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(attempts)
        .completeOnTimeout(null, CONNECT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  private static void startDaemon(Runnable task) {
    Thread thread = new Thread(task, "levee-xa-scan");
    thread.setDaemon(true);
    thread.start();
  }

  private boolean recoverDatabases() {
    synchronized (lock) {
      pass(Scope.DATABASES);
      return problems.isUrgent();
    }
  }

  private boolean recoverOtherResources() {
    pass(Scope.RESOURCES);
    return false;
  }

  private void pass(Scope scope) {
    synchronized (lock) {
      if (closed) {
        return;
      }
      long[] checks = databases.stream().mapToLong(db -> db.health().beginCheck()).toArray();
      try {
        Set<Uid> decisions = Decision.list(entries);
        current = new DatabasePass(databases, node, decisions, log);
        scopes.keySet().retainAll(decisions);
        decisions.stream().filter(each -> isDue(each, scope)).forEach(this::tryReplay);
        current.completeOrphans();
        current.reportForeign();
        publish(checks);
      } catch (ObjectStoreException | IOException | RuntimeException e) {
        ConsumerLog.error("XA recovery with the log in %s has failed.".formatted(log), e);
      } finally {
        current = null;
      }
    }
  }

  /** A resource that was enlisted without a name may turn out to be a database. */
  private boolean isDue(Uid transaction, Scope scope) {
    Scope needed = scopes.getOrDefault(transaction, scope);
    return needed.compareTo(scope) <= 0
        || (needed == Scope.RESOURCES && current.listsBranchOf(transaction));
  }

  private void tryReplay(Uid transaction) {
    try {
      replay(transaction);
    } catch (RuntimeException e) {
      scopes.put(transaction, Scope.ALL);
      ConsumerLog.error("Cannot recover the XA transaction %s.".formatted(transaction), e);
    }
  }

  private void replay(Uid transaction) {
    Decision decision = new Decision(transaction);
    List<LoggedBranch> awaited = decision.databaseBranches();
    awaited.stream()
        .filter(branch -> !branch.hasEnded())
        .forEach(branch -> current.commit(branch, decision.awaitedCount() == 1));
    boolean others = decision.awaitedCount() > awaited.size();
    decision.orderStoresLast(stores, awaited.stream().anyMatch(LoggedBranch::isOpenInDatabase));
    if (decision.awaitedCount() > awaited.size()) {
      // Narayana drops a branch whose resource a scan has reached since it last looked for it.
      synchronized (resources) {
        decision.replayPhase2();
      }
    } else if (awaited.isEmpty() || awaited.stream().anyMatch(LoggedBranch::hasEnded)) {
      decision.replayPhase2();
    }
    boolean open = !awaited.stream().allMatch(LoggedBranch::hasEnded);
    scopes.put(transaction, open ? Scope.DATABASES : others ? Scope.RESOURCES : Scope.ALL);
  }

  private void publish(long[] checks) {
    problems.update(current.problems());
    branches = new XaRecoveryStatus(List.of(), problems.count(), problems.needingOperator());
    for (int i = 0; i < checks.length; i++) {
      DatabaseHealth health = databases.get(i).health();
      InDoubtSurvey survey = current.surveyOf(databases.get(i).name()).orElse(null);
      if (survey == null) {
        health.failCheck();
      } else {
        Set<BranchId> listed = survey.branches().keySet();
        boolean remaining = listed.stream().anyMatch(current.problems()::containsKey);
        health.endCheck(checks[i], !listed.isEmpty(), remaining);
      }
    }
  }

  /** Returns the resource for a logged branch, unless Narayana's scan should look for it. */
  Optional<XAResource> databaseBranch(XAResourceRecord logged) {
    Optional<Location> location = Location.parse(logged.getProductVersion());
    String name = logged.getJndiName();
    boolean database =
        location.isPresent()
            || databases.stream().anyMatch(known -> known.name().equals(name))
            || (Thread.holdsLock(lock) && current != null && current.lists(logged.getXid()));
    return database
        ? Optional.of(new LoggedBranch(this, logged.getXid(), name, location, Optional.empty()))
        : Optional.empty();
  }

  /**
   * Returns the resource for a store's branch that no scan lists. Narayana would take it for
   * committed if any resource of that name has answered, also the wrong store.
   */
  Optional<XAResource> unlistedStoreBranch(XAResourceRecord logged) {
    String name = logged.getJndiName();
    Optional<String> mismatch = stores.mismatch(name, logged.getProductVersion());
    LoggedBranch branch = new LoggedBranch(this, logged.getXid(), name, Optional.empty(), mismatch);
    if (mismatch.isEmpty()) {
      if (!stores.hasCompleted(name, logged.getXid())) {
        return Optional.empty();
      }
      branch.committed();
    }
    return Optional.of(branch);
  }

  /** Passes on an operator's request to forget a heuristic outcome. */
  void forget(LoggedBranch branch) throws XAException {
    synchronized (lock) {
      RecoveryConnection connection =
          databases.stream()
              .filter(known -> known.name().equals(branch.database()))
              .flatMap(known -> known.connection().stream())
              .findAny()
              .orElseThrow(() -> new XAException(XAException.XAER_RMFAIL));
      connection.forget(branch.xid());
    }
  }

  /** Does not wait for a running pass. */
  public XaRecoveryStatus status() {
    XaRecoveryStatus last = branches;
    return new XaRecoveryStatus(
        databases.stream().flatMap(database -> database.problem().stream()).toList(),
        last.pendingBranches(),
        last.blockedBranches());
  }

  /** Waits for a running pass. */
  public void close() {
    timers.forEach(RecoveryTimer::stop);
    synchronized (lock) {
      closed = true;
      databases.forEach(DatabaseWatch::close);
    }
  }
}
