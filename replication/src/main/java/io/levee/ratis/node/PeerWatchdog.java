package io.levee.ratis.node;

import io.levee.ratis.security.Reconnect;
import io.levee.store.worker.OomSafeLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects to a member whose host name has moved to another address, or that has stopped
 * answering. Ratis keeps a connection until TCP gives up, which takes about 15 minutes.
 *
 * <p>Raft's heartbeats serve as the keep-alive. Ratis has no setting for gRPC's client pings, and a
 * server with gRPC's defaults would drop a client that sends them often.
 */
final class PeerWatchdog {

  private static final Logger log = LoggerFactory.getLogger(PeerWatchdog.class);

  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration MIN_SILENCE = Duration.ofSeconds(10);

  private final RaftServer server;
  private final RaftGroupId group;
  private final Duration electionTimeout;
  private final Duration maxSilence;
  private final ExecutorService threads;
  private final Map<RaftPeer, Watch> watches = new HashMap<>();

  private PeerWatchdog(NodeContext node, RaftServer server, RaftGroupId group) {
    this.server = server;
    this.group = group;
    electionTimeout = node.options().electionTimeout();
    maxSilence = Collections.max(Arrays.asList(MIN_SILENCE, electionTimeout.multipliedBy(3)));
    threads =
        Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("levee-peers " + node.self().id()).factory());
  }

  /** Watches the members of {@code group} until {@code server} is closed. */
  static void start(NodeContext node, RaftServer server, RaftGroupId group) {
    PeerWatchdog watchdog = new PeerWatchdog(node, server, group);
    watchdog.threads.execute(watchdog::run);
  }

  /** Frees the connections that a vanished client leaves behind. Clients accept any ping rate. */
  static NettyServerBuilder pingClients(NettyServerBuilder builder) {
    return builder.keepAliveTime(10, TimeUnit.SECONDS).keepAliveTimeout(20, TimeUnit.SECONDS);
  }

  private void run() {
    try {
      new OomSafeLoop(this::checkAtIntervals, log::warn).run();
    } finally {
      threads.shutdown();
    }
  }

  private void checkAtIntervals() {
    try {
      while (!server.getLifeCycleState().isClosingOrClosed()) {
        try {
          checkAll(server.getDivision(group));
        } catch (IOException | RuntimeException e) {
          log.debug("Ratis is changing its role or closing. The next check follows.", e);
        }
        Thread.sleep(INTERVAL.toMillis());
      }
    } catch (InterruptedException e) {
      log.warn("Interrupted. Restart node {} if a member changes its address.", server.getId(), e);
      Thread.currentThread().interrupt();
    }
  }

  private void checkAll(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    // A follower sends nothing, so only a leader or a node without one can miss answers.
    boolean following = info.isFollower() && info.getLeaderId() != null;
    Map<RaftPeer, Boolean> answering = new HashMap<>();
    division.getRaftConf().getAllPeers().forEach(peer -> answering.put(peer, following));
    for (ServerRpcProto follower : info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
      answering.put(
          ProtoUtils.toRaftPeer(follower.getId()),
          follower.getLastRpcElapsedTimeMs() < electionTimeout.toMillis());
    }
    answering.keySet().removeIf(peer -> peer.getId().equals(server.getId()));
    watches.keySet().retainAll(answering.keySet());
    answering.forEach((peer, answers) -> watches.computeIfAbsent(peer, Watch::new).check(answers));
  }

  /** The state of one member. It outlasts elections, which a dead connection can cause. */
  private final class Watch {
    private final RaftPeer peer;
    private long silentSince = System.nanoTime();
    private Future<?> lookup = CompletableFuture.completedFuture(null);
    private Set<String> addresses = Set.of();
    private boolean lookupFailed;

    Watch(RaftPeer peer) {
      this.peer = peer;
    }

    void check(boolean answers) {
      long now = System.nanoTime();
      if (answers) {
        silentSince = now;
      } else if (now - silentSince > maxSilence.toNanos()) {
        silentSince = now;
        log.debug("Node {} reconnects to {}, which does not answer.", server.getId(), peer);
        Reconnect.to(server, peer.getId());
      }
      // A lookup can block for long, and must not delay the other members.
      if (lookup.isDone()) {
        lookup = threads.submit(this::resolve);
      }
    }

    private void resolve() {
      try {
        Set<String> found =
            Arrays.stream(InetAddress.getAllByName(RaftServers.fromRatis(peer).host()))
                .map(InetAddress::getHostAddress)
                .collect(Collectors.toSet());
        if (!found.containsAll(addresses)) {
          log.info("Member {} has moved from {} to {}. Reconnecting.", peer, addresses, found);
          Reconnect.to(server, peer.getId());
        }
        addresses = found;
        lookupFailed = false;
      } catch (UnknownHostException | RuntimeException e) {
        // The open connections may still work, so they stay.
        if (!lookupFailed) {
          log.warn(
              "Node {} cannot resolve the address of member {} ({}), and keeps trying. If that"
                  + " member is running, check the name service.",
              server.getId(),
              peer,
              e.toString());
        }
        lookupFailed = true;
      }
    }
  }
}
