package io.levee.ratis.node;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.session.CatchUp;
import io.levee.leveldb.engine.session.EditEndpoint;
import io.levee.ratis.control.Control;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.ScrubFinding;
import io.levee.store.Scrubber;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open store of a formatted node, with Ratis running on it. To install a snapshot the node
 * closes this and starts another, so an install takes the same path as a restart.
 */
final class Member implements StoreStateMachine.Listener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  private static final long MIN_FREE_FOR_HOLDS = 32 << 20;

  private final NodeContext node;
  private final ReplicaStore store;
  private final RaftFiles files;
  private final LeaderStores leaderStores;
  private final BiConsumer<String, Throwable> onFailure;
  private final VoteGuard votes;
  private final Digests digests;
  private final FollowerCompactions compactions;
  private final LogHolds holds = new LogHolds();
  private final SnapshotSource snapshots;
  private final LogPurger purger;
  private final FollowerSpace followerSpace;
  private final LeaderWatchdog watchdog;
  private final AtomicReference<String> storeDamage = new AtomicReference<>();
  private ReplayProgress replay;
  private LeaderSync sync;
  private boolean logWasEmpty;
  private volatile NodeState state;
  private volatile boolean withoutSuccessor;
  private volatile boolean cannotApply;
  private volatile boolean failed;
  private volatile OptionalLong neededSnapshot = OptionalLong.empty();
  private volatile RaftNode raft;

  /**
   * Takes over {@code engine}, which {@link NodeStoreOpening} has checked.
   *
   * @param bound present if the end of the log is in doubt
   */
  Member(
      NodeContext node,
      Engine engine,
      Optional<VoteGuard.Bound> bound,
      LeaderStores leaderStores,
      BiConsumer<String, Throwable> onFailure) {
    this.node = node;
    this.store = ReplicaStore.of(new DamageReportingEngine(engine, this::readDamage)).orElseThrow();
    this.files = node.directory().raftFiles(store.cluster());
    this.leaderStores = leaderStores;
    this.onFailure = onFailure;
    this.votes = new VoteGuard(files, bound, this::failed);
    this.digests = new Digests(store, node.threads("verify"));
    this.compactions = new FollowerCompactions(store.engine(), node.threads("compactor"));
    this.followerSpace = new FollowerSpace(node);
    this.snapshots =
        new SnapshotSource(
            store, this::members, node.storeOptions().engineOptions().logRetention());
    this.purger = new LogPurger(store, files, node.options().logRetentionBytes());
    this.watchdog = new LeaderWatchdog(node, this, leaderStores);
    engine.service(EditEndpoint.class).ifPresent(edits -> edits.refuseWith(this::whereToEdit));
  }

  private String whereToEdit() {
    String self = node.self().id();
    Optional<RaftNode> running = Optional.ofNullable(raft);
    String leader = running.flatMap(RaftNode::leaderId).orElse(null);
    if (leader == null) {
      return "Node %s knows no leader. Run 'levee cluster status', and try again later."
          .formatted(self);
    }
    if (leader.equals(self)) {
      return "Node %s leads, but has not opened its store yet. Try again later.".formatted(self);
    }
    String host =
        running.get().members().stream()
            .filter(peer -> peer.id().equals(leader))
            .map(peer -> " on " + peer.host())
            .findAny()
            .orElse("");
    return "Node %s is a standby. Run the command on the directory of the leader, node %s%s."
        .formatted(self, leader, host);
  }

  /**
   * Starts Ratis.
   *
   * @param offered a committed member list that the log may not have yet
   */
  void start(StartCheck check, MemberList offered, Control control) throws IOException {
    EntryId last = check.last().orElseThrow();
    Optional<VoteGuard.Bound> unmet =
        votes.bound().filter(each -> each.entry().compareTo(last) > 0);
    state = check.state().runningFrom(last);
    logWasEmpty = check.log().entry(last.index()).isEmpty();
    if (unmet.isEmpty()) {
      votes.lift();
      state = state.withTail(RaftLogScan.Tail.WHOLE);
    }
    files.sync();
    dropUnusableLog(check.log());
    // The state comes first: a vote with a checksum promises that it exists.
    files.writeState(state);
    files.writeVote(check.vote());
    files.writeMembers(state.members().orNewer(offered));
    replay = new ReplayProgress(store.snapshot().index(), last.index());
    StoreStateMachine stateMachine = new StoreStateMachine(store, votes, this);
    raft = RaftNode.start(node, fallbackMembers(), stateMachine, control, unmet.isPresent());
    sync = new LeaderSync(node, raft, store);
    store.engine().service(CatchUp.class).ifPresent(service -> service.attach(sync::await));
    watchdog.start(files.probe());
  }

  /** Ratis uses these while it has no member list from the log. They must include this node. */
  private List<Peer> fallbackMembers() {
    Identity identity = state.identity();
    List<Peer> known =
        state.members().index() < 0 && identity.asFounder().isPresent()
            ? identity.founding().orElseThrow().peers()
            : state.members().peers();
    return known.contains(node.self()) ? known : List.of();
  }

  /** The store has applied all that is before the intact part of the log. */
  private void dropUnusableLog(RaftLogScan scan) throws IOException {
    if (scan.firstIndex() > store.snapshot().index() + 1) {
      store.takeSnapshot(store.applied());
    }
    if (!scan.damageBeforeFirst().isEmpty()) {
      log.warn(
          "Node {} deletes its Raft log before entry {}, because {}. Its store has those entries."
              + " Check the disk.",
          node.self().id(),
          scan.firstIndex(),
          scan.damageBeforeFirst());
      files.deleteSegmentsBefore(scan.firstIndex());
    }
  }

  RaftNode raft() {
    return raft;
  }

  ReplicaStore store() {
    return store;
  }

  Optional<Scrubber> scrubber() {
    return store.engine().service(Scrubber.class);
  }

  Digests digests() {
    return digests;
  }

  SnapshotSource snapshots() {
    return snapshots;
  }

  LogHolds holds() {
    return holds;
  }

  LogPurger purger() {
    return purger;
  }

  FollowerSpace followerSpace() {
    return followerSpace;
  }

  VoteGuard votes() {
    return votes;
  }

  Duration diskStall() {
    return watchdog.diskStall();
  }

  /** The newest member list that this node has applied. */
  MemberList members() {
    return state.members();
  }

  void logReplay() {
    replay
        .advance(raft.lastRead(), raft.log().getNextIndex() - 1, System.nanoTime())
        .ifPresent(line -> log.info("Node {} {}", node.self().id(), line));
  }

  void recordCaughtUp() {
    sync.record();
  }

  void surveyMembers() {
    followerSpace.update(raft);
  }

  void purgeLog() throws IOException {
    // Holds must not fill the disk of a healthy node.
    long floor = Math.max(MIN_FREE_FOR_HOLDS, node.storeOptions().diskReserveBytes() / 2);
    long held = holds.purgeLimit();
    if (held != Long.MAX_VALUE && node.directory().root().toFile().getUsableSpace() < floor) {
      held = Long.MAX_VALUE;
    }
    // After a start Ratis reads the log from the snapshot on, also what the store contains already.
    purger.run(raft.log(), raft.lastRead(), held);
  }

  /** Lets the node vote freely once its log has all that it may have confirmed. */
  void checkTail() throws IOException {
    if (logWasEmpty && raft.lastSynced().compareTo(state.last()) > 0) {
      logWasEmpty = false; // from now on, a missing log is a loss
      record(own -> own.runningFrom(raft.lastSynced()));
    }
    Optional<VoteGuard.Bound> bound = votes.bound();
    if (bound.isPresent() && raft.lastSynced().compareTo(bound.get().entry()) >= 0) {
      record(own -> own.withTail(RaftLogScan.Tail.WHOLE));
      votes.lift();
      log.info("Node {} has recovered the end of its Raft log.", node.self().id());
    }
  }

  /** Keeps the node from starting again on these files. */
  void recordForgotten(String evidence) throws IOException {
    record(own -> own.withForgotten(evidence));
  }

  private synchronized void record(UnaryOperator<NodeState> change) throws IOException {
    NodeState next = change.apply(state);
    if (!next.equals(state)) {
      files.writeState(next);
      state = next;
    }
  }

  /** The entry that a snapshot must contain, if the leader has told this node to install one. */
  OptionalLong neededSnapshot() {
    return neededSnapshot;
  }

  Optional<String> storeDamage() {
    return Optional.ofNullable(storeDamage.get());
  }

  /** What keeps this node from counting as healthy. */
  Optional<String> damage() {
    return storeDamage()
        .or(() ->
            votes.bound().map(bound -> "it may have lost the entries up to " + bound.entry()));
  }

  /** Whether the store is too damaged to follow the log. */
  boolean cannotApply() {
    return cannotApply;
  }

  /** A damaged leader serves only while no healthy node can take over. */
  boolean mayServe() {
    return !cannotApply
        && (storeDamage.get() == null || withoutSuccessor || raft.members().size() == 1);
  }

  void setWithoutSuccessor(boolean without) {
    withoutSuccessor = without;
  }

  void checkScrubber() {
    if (storeDamage.get() == null) {
      scrubber().stream()
          .flatMap(scrubber -> scrubber.status().findings().stream())
          .filter(ScrubFinding::live)
          .findFirst()
          .ifPresent(finding ->
              storeDamage.compareAndSet(
                  null,
                  "its store is damaged (%s: %s)"
                      .formatted(finding.file().getFileName(), finding.problem())));
    }
  }

  /** Ends the lease at once, so that the caller repeats its call on a healthy node. */
  private void readDamage(String damage) {
    storeDamage.compareAndSet(null, damage);
    if (raft != null && !mayServe()) {
      leaderStores.fence(damage);
    }
  }

  @Override
  public void applying(long term) {
    leaderStores.fenceBefore(term);
  }

  @Override
  public void applied(EntryId entry, Command command) {
    if (command instanceof Command.Verify) {
      digests.start(entry.index());
    } else if (command instanceof Command.Compact compact && !leaderStores.leadsIn(entry.term())) {
      compactions.add(compact.range());
    }
  }

  @Override
  public void membersApplied(MemberList members) throws IOException {
    record(own -> own.withMembers(members));
  }

  @Override
  public void leaderReady() {
    leaderStores.wake();
  }

  @Override
  public void notLeader() {
    withoutSuccessor = false;
    leaderStores.fence("it no longer leads the cluster");
    if (raft != null && !raft.hasResigned()) {
      watchdog.deposed();
    }
  }

  @Override
  public void snapshotNeeded(long oldest) {
    neededSnapshot = OptionalLong.of(oldest);
  }

  @Override
  public void failed(String what, Throwable cause) {
    Optional<String> damage = DamageReportingEngine.damageIn(cause);
    if (damage.isPresent()) {
      cannotApply = true;
      readDamage(damage.get());
    } else {
      failed = true;
      onFailure.accept(what, cause);
    }
  }

  @Override
  public void close() throws IOException {
    digests.stop();
    compactions.stop();
    snapshots.stop();
    try (store) {
      if (raft != null) {
        sync.stop();
        try {
          raft.close();
        } finally {
          watchdog.stop();
        }
        recordStop();
      }
    } catch (EngineException e) {
      if (storeDamage.get() == null) {
        throw e;
      }
      log.warn("Node {} could not close its damaged store: {}", node.self().id(), e.getMessage());
    }
  }

  /** With this record, the next start notices if the log has become shorter. */
  private void recordStop() {
    if (failed) {
      return;
    }
    try {
      files.sync();
      List<RaftFiles.Segment> segments = files.segments();
      RaftLogScan end =
          RaftLogScan.of(segments.subList(Math.max(0, segments.size() - 2), segments.size()));
      EntryId last = end.entry(end.lastIndex()).orElse(store.applied());
      record(own -> own.stoppedAt(Collections.max(List.of(last, raft.syncedAtClose()))));
    } catch (IOException e) {
      log.warn(
          "Node {} could not record its stop, so its next start counts as one after a crash: {}",
          node.self().id(),
          e.toString());
    }
  }
}
