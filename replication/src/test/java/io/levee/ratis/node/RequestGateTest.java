package io.levee.ratis.node;

import static io.levee.ratis.TestReplicas.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.StoreOptions;
import io.levee.ratis.TestReplicas;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.security.TransportSecurity;
import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.Peer;
import io.levee.store.cluster.ReplicaOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Ratis follower whose fsync can be held. The test is the other two nodes, over gRPC. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RequestGateTest {

  private final RaftGroupId group = RaftGroupId.randomId();
  private final Disk disk = new Disk();
  private ReplicaDirectory directory;
  private RaftServer server;
  private RaftLog log;
  private ManagedChannel channel;
  private Leader old;

  @BeforeEach
  void start(@TempDir Path path) throws IOException {
    List<Peer> peers = Stream.of("follower", "old", "new").map(TestReplicas::freePeer).toList();
    ReplicaOptions options =
        ReplicaOptions.of("follower", ClusterOptions.of(peers))
            .withElectionTimeout(Duration.ofMinutes(1));
    TransportSecurity security = TransportSecurity.forNode(options);
    directory = ReplicaDirectory.lock(path);
    server =
        RaftServers.start(
            new NodeContext(directory, options, StoreOptions.DEFAULT, security),
            null,
            RaftGroup.valueOf(group, RaftServers.toRatis(peers)),
            disk,
            true);
    log = server.getDivision(group).getRaftLog();
    channel = security.channel(options.self()).build();
    old = new Leader("old", 1);
    assertConfirmed(old.send(null, -1, entry(1, 0)), 0);
  }

  @AfterEach
  void stop() throws IOException {
    disk.release();
    channel.shutdownNow();
    server.close();
    directory.close();
  }

  @Test
  void aFollowerDoesNotVoteForACandidateThatLacksAnEntryWhichItThenConfirms() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> queued = syncOneAndQueueTwo();

    Future<RequestVoteReplyProto> vote = vote(2, entry(1, 1));
    awaitArrival(vote);
    disk.release();

    assertConfirmed(queued, 2);
    assertThat(vote.get().getServerReply().getSuccess()).as("the vote").isFalse();
    assertThat(vote(3, entry(1, 2)).get().getServerReply().getSuccess()).isTrue();
  }

  @Test
  void aFollowerDoesNotRunForLeaderWithAQueuedEntry() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> queued = syncOneAndQueueTwo();

    Future<StartLeaderElectionReplyProto> election =
        RaftServerProtocolServiceGrpc.newFutureStub(channel)
            .startLeaderElection(
                StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(from("old"))
                    .setLeaderLastEntry(entry(1, 1).toProto())
                    .build());
    awaitArrival(election);
    assertThat(server.getDivision(group).getInfo().getCurrentTerm()).isOne();
    disk.release();

    assertConfirmed(queued, 2);
    assertThat(election.get().getServerReply().getSuccess()).isTrue();
  }

  @Test
  void aLongerRequestAfterAReconnectIsStoredWhole() {
    var _ = syncOneAndQueueTwo();
    old.disconnect();

    Leader reconnected = new Leader("old", 1);
    CompletableFuture<AppendEntriesReplyProto> resent =
        reconnected.send(entry(1, 1), 0, entry(1, 2), entry(1, 3));
    reconnected.awaitArrival();
    disk.release();

    assertConfirmed(resent, 3);
    assertThat(log.getFlushIndex()).isEqualTo(3);
  }

  @Test
  void aResentRequestIsConfirmedIfItsOriginalIsCommittedMeanwhile() {
    disk.hold();
    var _ = old.send(entry(1, 0), 1, entry(1, 1));
    disk.awaitSync();

    CompletableFuture<AppendEntriesReplyProto> resent = old.send(entry(1, 0), 1, entry(1, 1));
    old.awaitArrival();
    disk.release();

    assertConfirmed(resent, 1);
  }

  @Test
  void aFollowerWithAHungDiskHoldsALimitedAmountAndThenResumes() {
    var _ = syncOneAndQueueTwo();
    old.padding = ByteString.copyFrom(new byte[3 << 20]);

    CompletableFuture<AppendEntriesReplyProto> last = null;
    for (int i = 0; i < 23; i++) { // the last one finds 66 MiB
      last = old.send(entry(1, 0), 0, entry(1, 1));
    }

    assertThatThrownBy(last::join).hasMessageContaining("Check its disk");
    disk.release();
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .untilAsserted(
            () -> assertConfirmed(new Leader("old", 1).send(entry(1, 2), 0, entry(1, 3)), 3));
  }

  @Test
  void aNewLeadersEntryReplacesAQueuedOne() {
    var _ = syncOneAndQueueTwo();

    Leader next = new Leader("new", 2);
    CompletableFuture<AppendEntriesReplyProto> replacing = next.send(entry(1, 1), 2, entry(2, 2));
    next.awaitArrival();
    disk.release();

    assertConfirmed(replacing, 2);
    assertThat(log.getLastCommittedIndex()).isEqualTo(2);
    assertThat(log.getTermIndex(2)).isEqualTo(entry(2, 2));
  }

  @Test
  void nothingIsConfirmedToALeaderWhoseTermHasEnded() {
    CompletableFuture<AppendEntriesReplyProto> queued = syncOneAndQueueTwo();

    new Leader("new", 2).awaitArrival();
    disk.release();

    assertThat(queued.join().getResult()).isEqualTo(AppendResult.NOT_LEADER);
    assertThat(queued.join().getTerm()).isEqualTo(2);
  }

  @Test
  void aHeartbeatIsAnsweredDuringAnFsyncButCommitsNoEntryThatWillBeReplaced() {
    assertConfirmed(old.send(entry(1, 0), 0, entry(1, 1)), 1);
    disk.hold();
    var _ = old.send(entry(1, 1), 0, entry(1, 2));
    disk.awaitSync();
    Leader next = new Leader("new", 2);
    CompletableFuture<AppendEntriesReplyProto> replacing = next.send(entry(1, 0), 0, entry(2, 1));

    assertConfirmed(next.send(entry(2, 1), 1), RaftLog.INVALID_LOG_INDEX);
    assertThat(log.getLastCommittedIndex()).isZero();

    disk.release();
    assertConfirmed(replacing, 1);
    assertConfirmed(next.send(entry(2, 1), 1), RaftLog.INVALID_LOG_INDEX);
    assertThat(log.getLastCommittedIndex()).isOne();
    assertThat(log.getTermIndex(1)).isEqualTo(entry(2, 1));
  }

  @Test
  void aFormerLeaderConfirmsItsOwnEntryOnlyAfterTheFsync() {
    disk.hold();
    CompletableFuture<Long> own = log.appendEntry(toProto(entry(1, 1)));
    disk.awaitSync();
    Leader next = new Leader("new", 2);

    AppendEntriesReplyProto early = next.send(entry(1, 0), 0, entry(1, 1)).join();
    assertThat(early.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    assertThat(early.getNextIndex()).isOne();

    disk.release();
    own.join();
    assertConfirmed(next.send(entry(1, 0), 0, entry(1, 1)), 1);
  }

  /** Returns the reply to entry 2, which Ratis has accepted but not yet put into its log. */
  private CompletableFuture<AppendEntriesReplyProto> syncOneAndQueueTwo() {
    disk.hold();
    var _ = old.send(entry(1, 0), 0, entry(1, 1));
    disk.awaitSync();
    CompletableFuture<AppendEntriesReplyProto> queued = old.send(entry(1, 1), 0, entry(1, 2));
    old.awaitArrival();
    assertThat(log.getLastEntryTermIndex()).isEqualTo(entry(1, 1));
    return queued;
  }

  private Future<RequestVoteReplyProto> vote(long term, TermIndex last) {
    return RaftServerProtocolServiceGrpc.newFutureStub(channel)
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(from("new"))
                .setCandidateTerm(term)
                .setCandidateLastEntry(last.toProto())
                .build());
  }

  private static void awaitArrival(Future<?> reply) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(2))
        .until(() -> reply.isDone() || aRequestAwaitsItsTurn());
  }

  private static boolean aRequestAwaitsItsTurn() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getState() == Thread.State.TIMED_WAITING)
        .flatMap(thread -> Arrays.stream(thread.getValue()))
        .anyMatch(frame -> frame.getClassName().equals(RequestGate.class.getName()));
  }

  private static void assertConfirmed(
      CompletableFuture<AppendEntriesReplyProto> reply, long index) {
    assertThat(reply.join().getResult()).isEqualTo(AppendResult.SUCCESS);
    assertThat(reply.join().getMatchIndex()).isEqualTo(index);
  }

  private RaftRpcRequestProto.Builder from(String id) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(id))
        .setReplyId(server.getId().toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
  }

  private static TermIndex entry(long term, long index) {
    return TermIndex.valueOf(term, index);
  }

  private static LogEntryProto toProto(TermIndex entry) {
    return LogEntryProto.newBuilder()
        .setTerm(entry.getTerm())
        .setIndex(entry.getIndex())
        .setMetadataEntry(MetadataProto.getDefaultInstance())
        .build();
  }

  /** Ratis's log worker calls {@link #flush} just before each fsync. */
  private static final class Disk extends BaseStateMachine {
    private final Semaphore held = new Semaphore(0);
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    @Override
    public CompletableFuture<Void> flush(long index) {
      if (!released.isDone()) {
        held.release();
      }
      return CompletableFuture.completedFuture(released.join());
    }

    void hold() {
      released = new CompletableFuture<>();
    }

    void awaitSync() {
      held.acquireUninterruptibly();
    }

    void release() {
      released.complete(null);
    }
  }

  /** One stream of a leader's requests. */
  private final class Leader implements StreamObserver<AppendEntriesReplyProto> {
    private final String id;
    private final long term;
    private final Map<Long, CompletableFuture<AppendEntriesReplyProto>> replies =
        new ConcurrentHashMap<>();
    private final StreamObserver<AppendEntriesRequestProto> requests;
    private ByteString padding = ByteString.EMPTY;

    Leader(String id, long term) {
      this.id = id;
      this.term = term;
      requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
    }

    CompletableFuture<AppendEntriesReplyProto> send(
        TermIndex previous, long committed, TermIndex... entries) {
      long call = replies.size();
      CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
      replies.put(call, reply);
      AppendEntriesRequestProto.Builder request =
          AppendEntriesRequestProto.newBuilder()
              .setServerRequest(from(id).setCallId(call))
              .setLeaderTerm(term)
              .setLeaderCommit(committed)
              .addAllEntries(Stream.of(entries).map(RequestGateTest::toProto).toList());
      if (!padding.isEmpty()) {
        request.getEntriesBuilder(0).getStateMachineLogEntryBuilder().setLogData(padding);
      }
      if (previous != null) {
        request.setPreviousLog(previous.toProto());
      }
      requests.onNext(request.build());
      return reply;
    }

    /** The follower reads a stream in order, so the reply to a heartbeat follows all arrivals. */
    void awaitArrival() {
      assertConfirmed(send(null, RaftLog.INVALID_LOG_INDEX), RaftLog.INVALID_LOG_INDEX);
    }

    void disconnect() {
      requests.onError(new IOException("The connection is reset."));
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      replies.get(reply.getServerReply().getCallId()).complete(reply);
    }

    @Override
    public void onError(Throwable failure) {
      replies.values().forEach(reply -> reply.completeExceptionally(failure));
    }

    @Override
    public void onCompleted() {
      onError(new IOException("The follower has ended the stream."));
    }
  }
}
