package io.levee.ratis.node;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes the other nodes' requests to Ratis one after another, as Raft assumes. Thread-safe.
 *
 * <p>Ratis 3.3.1 accepts entries at once, but puts them into its log only after the previous
 * request's fsync. Meanwhile it votes without them. It also drops a request that starts at the same
 * index, whatever its length or term, and then confirms and commits it. Each can lose a commit.
 *
 * <p>So a request waits for the replies to all earlier ones. The exception is an append that
 * continues the previous one in the same term, which Ratis's queue handles correctly.
 */
final class RequestGate {

  /** Twice what a leader has in flight. It sends more after each timeout, also to a hung disk. */
  private static final long MAX_UNANSWERED_BYTES = 64L << 20;

  private final RaftServer server;
  private final Executor threads;

  private CompletableFuture<Void> lastPassed = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> allAnswered = CompletableFuture.completedFuture(null);

  /** The leader's term and the first index of an append that would continue; null if none would. */
  private TermIndex continuation;

  private long unansweredBytes;

  /** {@code threads} runs the requests that had to wait, because they can block. */
  RequestGate(RaftServer server, Executor threads) {
    this.server = server;
    this.threads = threads;
  }

  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
    if (request.getEntriesCount() == 0) {
      return heartbeat(request);
    }
    long first = request.getEntries(0).getIndex();
    int bytes = request.getSerializedSize();
    Turn turn;
    synchronized (this) {
      if (unansweredBytes > MAX_UNANSWERED_BYTES) {
        return CompletableFuture.failedFuture(
            new IOException(
                "Node %s refuses entries until it has written the %d bytes that it holds. Check its disk."
                    .formatted(server.getId(), unansweredBytes)));
      }
      boolean continues = TermIndex.valueOf(request.getLeaderTerm(), first).equals(continuation);
      turn = nextTurn(continues ? lastPassed : allAnswered);
      continuation = TermIndex.valueOf(request.getLeaderTerm(), first + request.getEntriesCount());
      unansweredBytes += bytes;
    }
    boolean waits = !turn.start.isDone();
    return turn.run(
            () -> pass(request).thenApply(reply -> waits ? ifStored(request, reply) : reply))
        .whenComplete((reply, failure) -> answered(bytes));
  }

  private synchronized void answered(int bytes) {
    unansweredBytes -= bytes;
  }

  /**
   * Confirms a resent request whose original was committed while it waited. Ratis rejects it, and
   * each rejection makes the leader resend what else it has sent.
   */
  private AppendEntriesReplyProto ifStored(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.INCONSISTENCY) {
      return reply;
    }
    TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
    RaftLog log = division(request).getRaftLog();
    if (last.getIndex() > log.getLastCommittedIndex()
        || !last.equals(log.getTermIndex(last.getIndex()))) {
      return reply;
    }
    return checked(
        request,
        reply.toBuilder()
            .setServerReply(reply.getServerReply().toBuilder().setSuccess(true))
            .setResult(AppendResult.SUCCESS)
            .setMatchIndex(last.getIndex())
            .setNextIndex(last.getIndex() + 1)
            .build());
  }

  /**
   * A heartbeat must not wait for the disk. While the log is changing it only shows that both nodes
   * are alive, like those that a leader sends while it waits for a reply.
   */
  private CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request) {
    Turn turn;
    synchronized (this) {
      turn = allAnswered.isDone() ? nextTurn(allAnswered) : null;
    }
    return turn != null
        ? turn.run(() -> pass(request))
        : pass(
            request.toBuilder()
                .clearPreviousLog()
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build());
  }

  /** A pre-vote promises nothing, so it does not wait. */
  RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    return request.getPreVote()
        ? server.requestVote(request)
        : alone(() -> server.requestVote(request));
  }

  /** Otherwise a queued entry could overwrite the log of this node after it has won. */
  StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return alone(() -> server.startLeaderElection(request));
  }

  /** Frees the caller's thread when the sender has given up. The request keeps its turn. */
  private <T> T alone(Callable<T> request) throws IOException {
    Turn turn;
    synchronized (this) {
      turn = nextTurn(allAnswered);
      continuation = null;
    }
    return IOUtils.getFromFuture(
        turn.run(() -> CompletableFuture.completedFuture(request.call())),
        () -> "the earlier appends of node " + server.getId(),
        RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties()));
  }

  private CompletableFuture<AppendEntriesReplyProto> pass(AppendEntriesRequestProto request) {
    try {
      return server.appendEntriesAsync(request).thenApply(reply -> checked(request, reply));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Ratis reports success although a heartbeat has ended the term meanwhile. It also confirms the
   * entries that this node wrote as the leader without waiting for their fsync.
   */
  private AppendEntriesReplyProto checked(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.SUCCESS) {
      return reply;
    }
    RaftServer.Division division = division(request);
    long term = division.getInfo().getCurrentTerm();
    long synced = division.getRaftLog().getFlushIndex();
    boolean deposed = term > request.getLeaderTerm();
    if (!deposed && synced >= reply.getMatchIndex()) {
      return reply;
    }
    return reply.toBuilder()
        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
        .setResult(deposed ? AppendResult.NOT_LEADER : AppendResult.INCONSISTENCY)
        .setTerm(term)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .setNextIndex(synced + 1)
        .build();
  }

  private RaftServer.Division division(AppendEntriesRequestProto request) {
    try {
      return server.getDivision(
          ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private Turn nextTurn(CompletableFuture<Void> start) {
    Turn turn = new Turn(start);
    lastPassed = turn.passed;
    allAnswered = CompletableFuture.allOf(allAnswered, turn.answered);
    return turn;
  }

  /** A request's place in the order. It must be {@link #run}, outside the gate's monitor. */
  private final class Turn {
    private final CompletableFuture<Void> start;
    private final CompletableFuture<Void> passed = new CompletableFuture<>();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    Turn(CompletableFuture<Void> start) {
      this.start = start;
    }

    <T> CompletableFuture<T> run(Callable<CompletableFuture<T>> request) {
      return start
          .thenComposeAsync(ready -> call(request), start.isDone() ? Runnable::run : threads)
          .whenComplete((reply, failure) -> {
            passed.complete(null); // in case no thread could be started
            answered.complete(null);
          });
    }

    private <T> CompletableFuture<T> call(Callable<CompletableFuture<T>> request) {
      try {
        return request.call();
      } catch (Exception e) {
        return CompletableFuture.failedFuture(e);
      } finally {
        passed.complete(null);
      }
    }
  }
}
