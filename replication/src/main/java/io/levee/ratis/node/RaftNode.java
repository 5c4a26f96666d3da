package io.levee.ratis.node;

import io.levee.ratis.control.Control;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaRole;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node in its Raft group. Requests go straight to the local server: Ratis's client would retry
 * a batch on the next leader, whose store it was not planned for.
 */
final class RaftNode implements AutoCloseable {

  private static final Logger logger = LoggerFactory.getLogger(RatisReplica.class);

  private interface Request {
    CompletableFuture<RaftClientReply> send() throws IOException;
  }

  private final RaftServer server;
  private final RaftServer.Division division;
  private final DivisionInfo info;
  private final RaftGroupId group;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final ConcurrentNavigableMap<Long, Long> submittedNanos = new ConcurrentSkipListMap<>();
  private volatile long resignedTerm = -1;
  private volatile EntryId syncedAtClose = EntryId.NONE;

  private RaftNode(RaftServer server, RaftGroupId group) throws IOException {
    this.server = server;
    this.group = group;
    this.division = server.getDivision(group);
    this.info = division.getInfo();
  }

  /**
   * Starts Ratis.
   *
   * @param initial the members while Ratis knows none from its log or {@code raft-meta.conf}
   * @param campaignLate whether to leave the first election to the other nodes
   */
  static RaftNode start(
      NodeContext node,
      List<Peer> initial,
      StoreStateMachine stateMachine,
      Control control,
      boolean campaignLate)
      throws IOException {
    RaftGroupId group = RaftGroupId.valueOf(stateMachine.cluster());
    RaftServer server =
        RaftServers.start(
            node,
            control,
            RaftGroup.valueOf(group, RaftServers.toRatis(initial)),
            stateMachine,
            campaignLate);
    try {
      RaftNode raft = new RaftNode(server, group);
      stateMachine.logOpened(raft.log());
      return raft;
    } catch (IOException | RuntimeException e) {
      try (server) {
        throw e;
      }
    }
  }

  /**
   * Returns once Ratis has appended the command to its log, or has refused it; then the result has
   * failed already. It completes with the command's log index when that is applied here, and fails
   * if that is unknown.
   */
  CompletableFuture<Long> submit(Command command) {
    long call = calls.incrementAndGet();
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(group)
            .setCallId(call)
            .setType(RaftClientRequest.writeRequestType())
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command.toBytes())))
            .build();
    submittedNanos.put(call, System.nanoTime());
    return send(() -> server.submitClientRequestAsync(request))
        .whenComplete((reply, failure) -> submittedNanos.remove(call))
        .thenApply(reply -> {
          if (!StoreStateMachine.tookEffect(reply.getMessage())) {
            throw new ControlException("Term " + command.term() + " is over.");
          }
          return reply.getLogIndex();
        });
  }

  /** Zero if no command waits. */
  Duration oldestCommitAge() {
    Map.Entry<Long, Long> oldest = submittedNanos.firstEntry();
    return oldest == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - oldest.getValue());
  }

  void transfer(String nodeId, Duration timeout, String reason) {
    logger.info("Node {} hands leadership to node {}, because {}.", server.getId(), nodeId, reason);
    try {
      giveUpLeadership(RaftPeerId.valueOf(nodeId), timeout);
    } catch (ControlException e) {
      // The successor's last reply may be lost, and no entry can be added during the next attempt.
      probe();
      throw e;
    } finally {
      if (info.isLeader()) {
        resignedTerm = -1;
      }
    }
  }

  /** Makes this node a follower, so that an election follows. */
  void stepDown(Duration timeout) {
    try {
      giveUpLeadership(null, timeout);
    } catch (ControlException e) {
      if (info.isLeader()) {
        throw e;
      }
      logger.debug("Node {} has lost the leader's role meanwhile.", server.getId(), e);
    }
    submittedNanos.clear(); // a command that Ratis never answers must not end the next term too
  }

  /** Has the most current follower start an election. This takes none of Ratis's locks here. */
  void callElection() {
    resignedTerm = term();
    List<ServerRpcProto> followers = followers();
    long[] matched = info.getFollowerMatchIndices();
    if (!hasOneEach(followers, matched) || matched.length == 0) {
      return;
    }
    int best =
        IntStream.range(0, matched.length)
            .boxed()
            .max(
                Comparator.<Integer>comparingLong(i -> matched[i])
                    .thenComparingLong(i -> -followers.get(i).getLastRpcElapsedTimeMs()))
            .orElseThrow();
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(server.getId().toByteString())
                    .setReplyId(followers.get(best).getId().getId())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
            .setLeaderLastEntry(TermIndex.valueOf(term(), Math.max(0, matched[best])).toProto())
            .build();
    try {
      server.getServerRpc().startLeaderElection(request);
    } catch (IOException e) {
      throw new ControlException("No follower could be asked to start an election: " + e, e);
    }
  }

  /** Whether this node has asked to end its term, or is stopping. The caller has logged why. */
  boolean hasResigned() {
    return resignedTerm == term() || !isAlive();
  }

  private void giveUpLeadership(RaftPeerId successor, Duration timeout) {
    resignedTerm = term();
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            client,
            server.getId(),
            group,
            calls.incrementAndGet(),
            successor,
            Math.max(1, timeout.toMillis()));
    await(send(() -> server.transferLeadershipAsync(request)), timeout.plusSeconds(1));
  }

  /**
   * Appends an entry that changes nothing, without waiting. Ratis learns what a follower has only
   * from its reply to an entry, and not from heartbeats. After a lost reply, this asks again.
   */
  void probe() {
    submit(new Command.Probe(term()))
        .exceptionally(failure -> {
          logger.debug("Node {} could not commit a probe.", server.getId(), failure);
          return null;
        });
  }

  /** Commits an entry that changes nothing, and returns its index. Only a true leader can. */
  long confirm(Duration electionTimeout) {
    return await(submit(new Command.Probe(term())), electionTimeout.plusSeconds(1));
  }

  /** A follower was sent the log up to {@code sent}, and has confirmed it up to {@code matched}. */
  record Unconfirmed(long sent, long matched) {}

  /**
   * Present if this node leads and has sent its last entry to a follower that has not confirmed it,
   * although it answered within {@code silence}.
   */
  Optional<Unconfirmed> unconfirmed(Duration silence) {
    List<ServerRpcProto> followers = followers();
    long[] matched = info.getFollowerMatchIndices();
    long[] next = info.getFollowerNextIndices();
    if (!hasOneEach(followers, matched) || !hasOneEach(followers, next)) {
      return Optional.empty();
    }
    long last = log().getNextIndex() - 1;
    for (int i = 0; i < followers.size(); i++) {
      boolean answers = followers.get(i).getLastRpcElapsedTimeMs() < silence.toMillis();
      if (answers && matched[i] < last && next[i] > last) {
        return Optional.of(new Unconfirmed(last, matched[i]));
      }
    }
    return Optional.empty();
  }

  /** The match indexes of the followers that lack an entry, although they are running. */
  Map<String, Long> laggingFollowers(Duration silence) {
    List<ServerRpcProto> followers = followers();
    long[] matched = info.getFollowerMatchIndices();
    Map<String, Long> lagging = new HashMap<>();
    for (int i = 0; hasOneEach(followers, matched) && i < matched.length; i++) {
      if (matched[i] < log().getNextIndex() - 1
          && followers.get(i).getLastRpcElapsedTimeMs() < silence.toMillis()) {
        lagging.put(followers.get(i).getId().getId().toStringUtf8(), matched[i]);
      }
    }
    return lagging;
  }

  /** The milliseconds since each follower's last reply. Empty unless this node leads. */
  Map<String, Long> followerSilence() {
    Map<String, Long> silence = new HashMap<>();
    for (ServerRpcProto follower : followers()) {
      silence.put(follower.getId().getId().toStringUtf8(), follower.getLastRpcElapsedTimeMs());
    }
    return silence;
  }

  /** The time since a leader heard from a majority, or a follower from its leader. */
  Optional<Duration> clusterSilence() {
    RoleInfoProto role = info.getRoleInfoProto();
    if (role.hasFollowerInfo()) {
      return Optional.of(
          Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs()));
    }
    List<ServerRpcProto> followers = role.getLeaderInfo().getFollowerInfoList();
    return Stream.concat(
            Stream.of(0L), followers.stream().map(ServerRpcProto::getLastRpcElapsedTimeMs))
        .sorted()
        .skip((followers.size() + 1) / 2)
        .findFirst()
        .filter(millis -> role.hasLeaderInfo())
        .map(Duration::ofMillis);
  }

  private List<ServerRpcProto> followers() {
    return info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
  }

  /** False if the role or the members changed between the two reads. */
  private static boolean hasOneEach(List<ServerRpcProto> followers, long[] indexes) {
    return indexes != null && indexes.length == followers.size();
  }

  void setMembers(List<Peer> expected, List<Peer> members, Duration timeout) {
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            client,
            server.getId(),
            group,
            calls.incrementAndGet(),
            SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(RaftServers.toRatis(expected))
                .setServersInNewConf(RaftServers.toRatis(members))
                .build());
    await(send(() -> server.setConfigurationAsync(request)), timeout);
  }

  private static CompletableFuture<RaftClientReply> send(Request request) {
    try {
      return request
          .send()
          .thenCompose(reply ->
              reply.isSuccess()
                  ? CompletableFuture.completedFuture(reply)
                  : CompletableFuture.failedFuture(reply.getException()));
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  static <T> T await(CompletableFuture<T> result, Duration timeout) {
    try {
      return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new ControlException(String.valueOf(e.getCause().getMessage()), e.getCause());
    } catch (TimeoutException e) {
      throw new ControlException("Not finished after " + timeout.toMillis() + " ms.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ControlException("Interrupted.", e);
    }
  }

  /** The term in which this node leads and has applied all earlier terms, if it does. */
  OptionalLong readyTerm() {
    long term = info.getCurrentTerm();
    return info.isLeaderReady() && info.getCurrentTerm() == term
        ? OptionalLong.of(term)
        : OptionalLong.empty();
  }

  /** False once Ratis has shut this node down. */
  boolean isAlive() {
    return info.isAlive();
  }

  ReplicaRole role() {
    if (info.isLeader()) {
      return ReplicaRole.LEADER;
    }
    if (division.getRaftConf().getPeer(server.getId()) == null) {
      return ReplicaRole.JOINING;
    }
    return info.isCandidate() || leaderId().isEmpty()
        ? ReplicaRole.CANDIDATE
        : ReplicaRole.FOLLOWER;
  }

  long term() {
    return info.getCurrentTerm();
  }

  Optional<String> leaderId() {
    // A leader that has stepped down keeps its own id until it hears of another.
    return Optional.ofNullable(info.getLeaderId())
        .filter(id -> info.isLeader() || !id.equals(server.getId()))
        .map(RaftPeerId::toString);
  }

  List<Peer> members() {
    return division.getRaftConf().getCurrentPeers().stream()
        .map(RaftServers::fromRatis)
        .sorted(Comparator.comparing(Peer::id))
        .toList();
  }

  /** The index of the last entry that Ratis has passed to the state machine. */
  long lastRead() {
    return info.getLastAppliedIndex();
  }

  long commitIndex() {
    return log().getLastCommittedIndex();
  }

  /** The entry by which an election judges this node. */
  EntryId lastEntry() {
    return orSnapshot(log().getLastEntryTermIndex());
  }

  /** For threads that can meet a node while it stops. */
  Optional<EntryId> lastEntryIfOpen() {
    try {
      return Optional.of(lastEntry());
    } catch (IllegalArgumentException | IllegalStateException closed) {
      return Optional.empty();
    }
  }

  /** The last entry that is on disk. */
  EntryId lastSynced() {
    return orSnapshot(log().getTermIndex(log().getFlushIndex()));
  }

  private EntryId orSnapshot(TermIndex entry) {
    SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
    TermIndex known = entry == null && snapshot != null ? snapshot.getTermIndex() : entry;
    return known == null ? EntryId.NONE : new EntryId(known.getTerm(), known.getIndex());
  }

  /** The leader's commit index as of its last accepted request; empty before there was one. */
  OptionalLong leadersCommitIndex() {
    Optional<String> leader = leaderId();
    return division.getCommitInfos().stream()
        .filter(each -> leader.equals(Optional.of(each.getServer().getId().toStringUtf8())))
        .mapToLong(each -> each.getCommitIndex())
        .filter(index -> index >= 0)
        .findAny();
  }

  /** The index of the member list that Ratis uses. */
  long membersIndex() {
    return division.getRaftConf().getLogEntryIndex();
  }

  RaftServer.Division division() {
    return division;
  }

  RaftLog log() {
    return division.getRaftLog();
  }

  /** Empty unless this node leads. */
  Map<String, Long> followerLag() {
    List<ServerRpcProto> followers = followers();
    long[] matched = info.getFollowerMatchIndices();
    if (!hasOneEach(followers, matched)) {
      return Map.of();
    }
    // A new leader has no match index for a node that is down, but knows its last commit index.
    Map<String, Long> known = new HashMap<>();
    division
        .getCommitInfos()
        .forEach(each -> known.put(each.getServer().getId().toStringUtf8(), each.getCommitIndex()));
    long committed = log().getLastCommittedIndex();
    Map<String, Long> lag = new HashMap<>();
    for (int i = 0; i < matched.length; i++) {
      String id = followers.get(i).getId().getId().toStringUtf8();
      lag.put(id, Math.max(0, committed - Math.max(matched[i], known.getOrDefault(id, -1L))));
    }
    return Map.copyOf(lag);
  }

  /** A lower bound on the end of the log, for the case that its files were damaged meanwhile. */
  EntryId syncedAtClose() {
    return syncedAtClose;
  }

  @Override
  public void close() throws IOException {
    try {
      syncedAtClose = lastSynced();
    } catch (IllegalArgumentException | IllegalStateException e) {
      logger.debug("Ratis has closed the log of node {} already.", server.getId(), e);
    }
    server.close();
  }
}
