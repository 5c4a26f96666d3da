package io.levee.ratis.node;

import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.NodeReport;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import io.levee.store.cluster.ReplicaStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
 * snapshots and purges the log. It is never interrupted, because that would close the log's files.
 */
final class NodeLoop {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);
  private static final long TICK_MILLIS = 200;

  private final NodeContext node;
  private final LeaderStores leaderStores;
  private final SnapshotDownload download;
  private final Joining joining;
  private final NodeControl control;
  private final HealthCheck healthCheck;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicReference<StoreException> failure = new AtomicReference<>();
  private RaftServer controlOnly;
  private volatile Member member;

  NodeLoop(NodeContext node, LeaderStores leaderStores) throws IOException {
    this.node = node;
    this.leaderStores = leaderStores;
    this.download = new SnapshotDownload(node);
    this.joining = new Joining(node, download);
    this.control = new NodeControl(node, this::report, () -> Optional.ofNullable(member));
    this.healthCheck = new HealthCheck(node, joining, leaderStores);
  }

  /** Returns when the node listens. */
  void start() throws IOException {
    if (joining.identity().formatted()) {
      startMember();
    } else {
      controlOnly = RaftServers.startForControl(node, control);
    }
    node.threads("replica").execute(this::run);
  }

  private void run() {
    try {
      do {
        step();
      } while (!stop.await(TICK_MILLIS, TimeUnit.MILLISECONDS));
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      fail(NodeErrors.of(e));
    }
    try {
      stopRatis();
    } catch (IOException | RuntimeException | Error e) {
      fail(NodeErrors.of(e));
    } finally {
      stopped.complete(null);
    }
  }

  private void step() throws IOException {
    if (member == null) {
      joining.advance();
      if (joining.identity().formatted()) {
        restartRatis();
      }
      return;
    }
    if (!member.raft().isAlive()) {
      throw NodeErrors.refusal(
          ("Node %s was removed from its cluster, or Ratis has stopped it; see the log. To add a"
                  + " removed node again, start it on an empty directory.")
              .formatted(node.self().id()));
    }
    Optional<Peer> source = member.snapshotSource();
    if (source.isPresent()) {
      install(source.get());
    } else {
      member.purgeLog();
      member.followerSpace().update(member.raft());
      healthCheck.run(member.raft());
    }
  }

  /** Ratis is stopped meanwhile: it could commit nothing, and the leader would poll it nonstop. */
  private void install(Peer leader) throws IOException {
    stopRatis();
    controlOnly = RaftServers.startForControl(node, control);
    try {
      download.run(leader, joining.identity().clusterId().orElseThrow());
    } catch (ControlException e) {
      log.warn("Node {} could not copy the store: {}", node.self().id(), e.getMessage());
    }
    if (stop.getCount() > 0) {
      restartRatis(); // after a failure, the leader asks again
    }
  }

  private void restartRatis() throws IOException {
    stopRatis();
    startMember();
  }

  private void startMember() throws IOException {
    member = Member.start(node, joining.identity(), control, leaderStores, this::failInRatis);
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
    return new NodeReport(
        joining.identity(),
        node.options().cluster().peers(),
        joining.hasSingleStore(),
        leaderStores.isWanted(),
        node.directory().root().toFile().getUsableSpace(),
        status());
  }

  ReplicaStatus status() {
    Optional<Member> running = member();
    Optional<RaftNode> raft = running.map(Member::raft);
    ReplicaRole role = raft.map(RaftNode::role).orElse(idleRole());
    String detail =
        role == ReplicaRole.JOINING && raft.isPresent() ? toAdd() : joining.waitingFor();
    String copying = download.progress();
    if (failure().isPresent()) {
      role = ReplicaRole.FAILED;
      detail = failure.get().getMessage();
    } else if (stop.getCount() == 0) {
      role = ReplicaRole.STOPPED;
      detail = "";
    } else if (!copying.isEmpty()) {
      role = ReplicaRole.INSTALLING;
      detail = copying;
    }
    long applied = running.map(each -> each.store().applied().index()).orElse(-1L);
    return new ReplicaStatus(
        node.self().id(),
        joining.identity().clusterId().map(UUID::toString),
        role,
        raft.map(RaftNode::term).orElse(0L),
        raft.flatMap(RaftNode::leaderId),
        Math.max(applied, raft.map(each -> each.log().getLastCommittedIndex()).orElse(-1L)),
        applied,
        raft.map(RaftNode::members).orElse(List.of()),
        raft.map(RaftNode::followerLag).orElse(Map.of()),
        running.map(Member::logBytes).orElse(0L),
        detail,
        running.flatMap(Member::scrubber).map(Scrubber::status));
  }

  /** A formatted node is without Ratis only while it installs a snapshot. */
  private ReplicaRole idleRole() {
    return joining.identity().formatted() ? ReplicaRole.INSTALLING : ReplicaRole.JOINING;
  }

  private String toAdd() {
    return "Waiting for 'levee cluster add " + node.self() + "'.";
  }
}
