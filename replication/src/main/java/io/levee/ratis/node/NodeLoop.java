package io.levee.ratis.node;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.ratis.control.NodeReport;
import io.levee.ratis.control.Survey;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that owns a node's life: it joins the cluster, starts and stops Ratis, installs
 * snapshots, heals damage and purges the log. It is never interrupted, because that would close the
 * log's files.
 */
final class NodeLoop {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);
  private static final long TICK_MILLIS = 200;

  private final NodeContext node;
  private final LeaderStores leaderStores;
  private final SnapshotDownload download;
  private final LogHoldRenewal holds;
  private final NodeRecovery recovery;
  private final Joining joining;
  private final NodeControl control;
  private final MemberChecks healthCheck;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicReference<StoreException> failure = new AtomicReference<>();
  private RaftServer controlOnly;
  private volatile Member member;

  /** Why Ratis may not start; null while it runs, and during an ordinary install. */
  private volatile StartCheck.RecoveryNeeded unfit;

  /** What the node's files showed at the last start or stop of Ratis. */
  private volatile NodeStatus.Resting resting = NodeStatus.Resting.UNKNOWN;

  private final AtomicReference<MemberList> offered = new AtomicReference<>(MemberList.NONE);
  private String reportedDamage = "";
  private Optional<VoteGuard.Bound> earlierBound = Optional.empty();

  NodeLoop(NodeContext node, LeaderStores leaderStores) throws IOException {
    this.node = node;
    this.leaderStores = leaderStores;
    this.download = new SnapshotDownload(node);
    this.holds = new LogHoldRenewal(node);
    this.recovery = new NodeRecovery(node, download, holds);
    this.joining = new Joining(node, recovery);
    this.control =
        new NodeControl(
            node,
            this::report,
            this::member,
            list -> offered.accumulateAndGet(list, MemberList::orNewer));
    this.healthCheck = new MemberChecks(node, joining, leaderStores);
  }

  /** Returns when the node listens. */
  void start() throws IOException {
    if (joining.identity().formatted()) {
      startMember(Optional.empty(), Optional.of(joining.firstSurvey()));
    } else {
      controlOnly = RaftServers.startForControl(node, control);
    }
    node.threads("replica").execute(this::run);
    if (node.options().cluster().tls().isPresent()) {
      node.threads("tls-reload").execute(new OomSafeLoop(this::reloadCertificates, log::warn));
    }
  }

  /** Has its own thread, because a copy of the store can occupy the loop for hours. */
  private void reloadCertificates() {
    try {
      do {
        node.security().refresh();
      } while (!stop.await(1, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      do {
        step();
      } while (!stop.await(TICK_MILLIS, TimeUnit.MILLISECONDS));
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      fail(NodeErrors.of(e));
    }
    holds.release();
    try {
      stopRatis();
    } catch (IOException | RuntimeException | Error e) {
      fail(NodeErrors.of(e));
    } finally {
      stopped.complete(null);
    }
  }

  private void step() throws IOException {
    if (!joining.identity().formatted()) {
      joining.advance();
      if (joining.identity().formatted()) {
        restartRatis();
      }
    } else if (member == null) {
      recover();
    } else if (member.cannotApply()) {
      String damage = member.storeDamage().orElseThrow();
      handOverIfLeading(damage);
      stopRatis();
      awaitRecovery(readFiles().withoutStore(damage));
    } else if (!member.raft().isAlive()) {
      restartAfterRatisStopped();
    } else if (member.votes().hasWithheld()) {
      earlierBound = member.votes().bound(); // its holders may have changed
      restartRatis();
    } else if (member.neededSnapshot().isPresent() && recovery.isDue()) {
      catchUpByCopy(member.neededSnapshot().getAsLong());
    } else if (offered.get().index() > member.raft().membersIndex()
        && member.raft().leaderId().isEmpty()) {
      log.info(
          "Node {} has missed a change of members. They are now {}.",
          node.self().id(),
          offered.get().peers());
      restartRatis();
    } else {
      try {
        maintain();
      } catch (IllegalArgumentException | IllegalStateException e) {
        if (member == null || member.raft().isAlive()) {
          throw e;
        }
        log.debug("Ratis has stopped node {} meanwhile.", node.self().id(), e);
      }
    }
  }

  private void maintain() throws IOException {
    RaftNode raft = member.raft();
    member.logReplay();
    member.checkTail();
    member.recordCaughtUp();
    holds.follow(raft);
    member.surveyMembers();
    try {
      member.purgeLog();
    } catch (EngineException e) {
      member.failed("cannot sync its store", e);
      return;
    }
    healthCheck.run(member);
    Optional<String> forgotten = healthCheck.findForgotten(raft);
    if (forgotten.isPresent()) {
      member.recordForgotten(forgotten.get());
      restartRatis();
    } else if (healthCheck.findsLogDamage(member)) {
      Handover.run(node, raft, false, "its Raft log is damaged");
      restartRatis();
    } else if (member.storeDamage().isPresent() && raft.members().size() > 1) {
      healWhileRunning(member.storeDamage().get());
    }
  }

  /** The log and the vote are intact, so the node keeps counting towards a majority meanwhile. */
  private void healWhileRunning(String damage) throws IOException {
    reportDamage(damage);
    Optional<Replacement> copy =
        recovery.fetchStore(cluster(), member.raft().members(), member.store().snapshot().index());
    if (copy.isPresent()) {
      handOverIfLeading(damage);
      install(copy.get(), true);
    }
  }

  /** The watchdog may be late, and a leader that restarts after a small copy wins the election. */
  private void handOverIfLeading(String damage) {
    if (member.raft().role() == ReplicaRole.LEADER) {
      Handover.run(node, member.raft(), false, damage);
    }
  }

  /** Ratis is stopped meanwhile: it could commit nothing, and the leader would poll it nonstop. */
  private void catchUpByCopy(long needed) throws IOException {
    List<Peer> members = member.raft().members();
    long oldest = Math.max(needed, member.store().applied().index());
    boolean damaged = member.storeDamage().isPresent();
    Member stopped = member;
    stopRatis();
    resting = NodeStatus.Resting.of(readFiles(), stopped.store().applied());
    controlOnly = RaftServers.startForControl(node, control);
    Optional<Replacement> copy = recovery.fetchStore(cluster(), members, oldest);
    if (copy.isPresent()) {
      install(copy.get(), damaged);
    } else if (stop.getCount() > 0) {
      restartRatis(); // the leader asks again
    }
  }

  private void recover() throws IOException {
    StartCheck own = unfit.files;
    if (unfit.need == StartCheck.Need.LAST_ENTRIES) {
      Optional<VoteGuard.Bound> bound = recovery.findBound(cluster(), own, earlierBound);
      if (bound.isPresent()) {
        stopRatis();
        startMember(bound, Optional.empty());
      }
      return;
    }
    Optional<Replacement> copy =
        unfit.need == StartCheck.Need.STORE
            ? recovery.fetchStore(cluster(), own.peers(), own.oldestUsableCopy())
            : recovery.fetchEverything(cluster(), own.peers());
    if (copy.isPresent()) {
      install(copy.get(), true);
    }
  }

  private void install(Replacement copy, boolean setAside) throws IOException {
    stopRatis();
    if (copy.commit(node.directory(), joining.identity(), setAside) && setAside) {
      node.directory().finishInstall(cluster());
      reportedDamage = "";
      log.warn(
          "Node {} has healed itself. Its old files are in {}. Check the disk.",
          node.self().id(),
          node.directory().setAside());
    }
    if (stop.getCount() > 0) {
      restartRatis();
    }
  }

  /** Ratis also stops when it cannot read its log. */
  private void restartAfterRatisStopped() throws IOException {
    stopRatis();
    StartCheck own = readFiles();
    if (own.forgotten().isEmpty() && own.log().damageBeforeFirst().isEmpty()) {
      throw NodeErrors.refusal(
          ("Node %s was removed from its cluster, or Ratis has stopped it; see the log. To add a"
                  + " removed node again, start it on an empty directory.")
              .formatted(node.self().id()));
    }
    restartRatis();
  }

  private void restartRatis() throws IOException {
    stopRatis();
    startMember(Optional.empty(), Optional.empty());
  }

  /**
   * Starts Ratis, or only the control service if the node has to recover first.
   *
   * @param bound what the peers have told about a log whose end is in doubt
   * @param peers their reports, if they are fresh
   */
  private void startMember(Optional<VoteGuard.Bound> bound, Optional<Survey> peers)
      throws IOException {
    node.directory().finishInstall(cluster());
    logRaftLogSize();
    StartCheck own = readFiles();
    Engine engine;
    try {
      engine =
          NodeStoreOpening.open(
              node,
              cluster(),
              own,
              () -> {
                peers
                    .flatMap(
                        all -> MemberChecks.forgotten(joining.identity(), all, own.lastIndex()))
                    .ifPresent(own::forgot);
                if (bound.isEmpty()) {
                  own.requireWholeTail();
                }
              });
    } catch (StartCheck.RecoveryNeeded e) {
      awaitRecovery(e);
      return;
    }
    Member next = new Member(node, engine, bound, leaderStores, this::failInRatis);
    try {
      joining.restoreIdentity();
      next.start(own, offered.getAndSet(MemberList.NONE), control);
    } catch (IOException | RuntimeException e) {
      try (next) {
        throw e;
      }
    }
    member = next;
    resting = NodeStatus.Resting.started(own);
    earlierBound = Optional.empty();
    unfit = null;
  }

  private void awaitRecovery(StartCheck.RecoveryNeeded needed) throws IOException {
    if ((needed.need != StartCheck.Need.LAST_ENTRIES
            || needed.files.tail() == RaftLogScan.Tail.DAMAGED)
        && needed.files.peers().equals(List.of(node.self()))) {
      throw NodeErrors.refusal(
          ("The node's directory %s is unusable: %s. It is the only member, so run"
                  + " 'levee cluster detach'. If that refuses, do what it says or restore a backup.")
              .formatted(node.directory().root(), needed.getMessage()));
    }
    joining.restoreIdentity();
    needed.files.recordEvidence(node.directory().raftFiles(cluster()));
    reportDamage(needed.getMessage());
    resting = NodeStatus.Resting.of(needed);
    unfit = needed;
    controlOnly = RaftServers.startForControl(node, control);
  }

  private void reportDamage(String damage) {
    if (!damage.equals(reportedDamage)) {
      reportedDamage = damage;
      log.warn("Node {} recovers from its peers, because {}.", node.self().id(), damage);
    }
  }

  private void logRaftLogSize() throws IOException {
    List<RaftFiles.Segment> segments = node.directory().raftFiles(cluster()).segments();
    if (segments.size() > 1) {
      long bytes = segments.stream().mapToLong(RaftFiles.Segment::bytes).sum();
      log.info(
          "Node {} is checking and loading its Raft log: {} MiB.", node.self().id(), bytes >> 20);
    }
  }

  private StartCheck readFiles() throws IOException {
    return new StartCheck(joining.identity(), node.directory().raftFiles(cluster()));
  }

  private UUID cluster() {
    return joining.identity().clusterId().orElseThrow();
  }

  private void stopRatis() throws IOException {
    leaderStores.fence("it is stopping");
    RaftServer server = controlOnly;
    Member running = member;
    try (server;
        running) {
      controlOnly = null;
      member = null;
    }
  }

  private void failInRatis(String what, Throwable cause) {
    if (stop.getCount() > 0) {
      fail(
          new StoreException(
              Code.STORE_FAILED,
              "Node %s %s: %s. Remove the cause and restart the node, or replace it."
                  .formatted(node.self().id(), what, cause),
              cause));
    }
  }

  private void fail(StoreException cause) {
    if (failure.compareAndSet(null, cause)) {
      log.error("Node {} has stopped. {}", node.self().id(), cause.getMessage(), cause.getCause());
      leaderStores.fence("it has failed: " + cause.getMessage());
      leaderStores.wake();
      requestStop();
    }
  }

  private void requestStop() {
    stop.countDown();
    download.cancel();
  }

  /** Returns when Ratis and the engine are closed. */
  void stop() {
    requestStop();
    stopped.join();
  }

  /** Empty while Ratis is not running. */
  Optional<Member> member() {
    return Optional.ofNullable(member);
  }

  Optional<StoreException> failure() {
    return Optional.ofNullable(failure.get());
  }

  private NodeReport report() {
    Optional<Member> running = member();
    NodeStatus.Resting files = resting;
    return new NodeReport(
        joining.identity(),
        node.options().cluster().peers(),
        joining.hasSingleStore(),
        leaderStores.isWanted(),
        node.directory().root().toFile().getUsableSpace(),
        status(running),
        running.isPresent() ? running.get().raft().lastEntryIfOpen() : files.lastEntry(),
        files.destroyedThrough());
  }

  ReplicaStatus status() {
    return status(member());
  }

  private ReplicaStatus status(Optional<Member> running) {
    Optional<String> damage =
        running.isPresent()
            ? running.get().damage()
            : Optional.ofNullable(unfit).map(Throwable::getMessage).or(joining::damage);
    ReplicaRole role = running.map(each -> each.raft().role()).orElse(idleRole());
    String detail =
        role == ReplicaRole.JOINING && running.isPresent() ? toAdd() : joining.waitingFor();
    String copying = download.progress();
    if (failure().isPresent()) {
      role = ReplicaRole.FAILED;
      detail = failure.get().getMessage();
    } else if (stop.getCount() == 0) {
      role = ReplicaRole.STOPPED;
      detail = "";
    } else if (!copying.isEmpty()) {
      role = running.isPresent() ? role : ReplicaRole.INSTALLING;
      detail = (copying + " " + recovery.lastFailure()).strip();
    } else if (damage.isPresent()) {
      detail =
          ("It recovers from its peers, because " + damage.get() + ". " + recovery.waitingFor())
              .strip();
    }
    return NodeStatus.of(node, joining.identity(), running, resting, role, detail, damage);
  }

  /** A formatted node is without Ratis only while it recovers or installs a snapshot. */
  private ReplicaRole idleRole() {
    return joining.identity().formatted() ? ReplicaRole.INSTALLING : ReplicaRole.JOINING;
  }

  private String toAdd() {
    return "Waiting for 'levee cluster add " + node.self() + "'.";
  }
}
