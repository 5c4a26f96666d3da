package io.levee.ratis.node;

import io.levee.ratis.directory.MemberList;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.LeveeVoteFile;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.AwaitToRun;

/**
 * Applies Ratis's committed entries to the store, on the leader too. The store is its own snapshot:
 * once it is synced, the log before that point is not needed.
 */
final class StoreStateMachine extends BaseStateMachine {

  /** Called on Ratis's threads, partly under its locks. */
  interface Listener {

    /** An entry of {@code term} is about to be applied. */
    void applying(long term);

    /** The command was valid and not applied before. */
    void applied(EntryId entry, Command command);

    /** Called before any later entry is applied. */
    void membersApplied(MemberList members) throws IOException;

    void leaderReady();

    void notLeader();

    /** This node needs entries that the leader has purged, up to index {@code oldest}. */
    void snapshotNeeded(long oldest);

    void failed(String what, Throwable cause);
  }

  /** The reply to a command that took effect; the reply to a void one is empty. */
  private static final Message APPLIED = Message.valueOf("applied");

  private final ReplicaStore store;
  private final VoteGuard votes;
  private final Listener listener;
  private boolean broken; // used by Ratis's one applying thread
  private volatile AwaitToRun cacheEviction;

  StoreStateMachine(ReplicaStore store, VoteGuard votes, Listener listener) {
    this.votes = votes;
    this.store = store;
    this.listener = listener;
    setLastAppliedTermIndex(toRatis(store.snapshot()));
  }

  UUID cluster() {
    return store.cluster();
  }

  static boolean tookEffect(Message reply) {
    return !reply.getContent().isEmpty();
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    LeveeVoteFile.install(storage, votes);
    getLifeCycle().startAndTransition(() -> super.initialize(server, group, storage));
  }

  /** The log does not exist yet during {@link #initialize}. */
  void logOpened(RaftLog log) {
    cacheEviction = LogCacheEviction.of(log);
  }

  /** Ratis calls this just before it closes the log, also when it stops the node by itself. */
  @Override
  public void close() {
    if (cacheEviction != null) {
      cacheEviction.close();
    }
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    EntryId snapshot = store.snapshot();
    return snapshot.index() < 0 ? null : new FileListSnapshotInfo(List.of(), toRatis(snapshot));
  }

  /**
   * After an error nothing more is applied, and the listener stops the node. Ratis skips an entry
   * whose future fails, and its close never ends if this method throws meanwhile.
   */
  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto log = transaction.getLogEntry();
    EntryId entry = new EntryId(log.getTerm(), log.getIndex());
    try {
      Command command =
          Command.parse(log.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
      if (!apply(entry, Optional.of(command))) {
        return CompletableFuture.completedFuture(Message.EMPTY);
      }
      listener.applied(entry, command);
      return CompletableFuture.completedFuture(APPLIED);
    } catch (RuntimeException | Error e) {
      fail(entry.index(), e);
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    try {
      apply(new EntryId(term, index), Optional.empty());
    } catch (RuntimeException e) {
      fail(index, e);
    }
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
    try {
      if (!broken) {
        listener.membersApplied(MemberList.of(term, index, members));
      }
    } catch (IOException | RuntimeException e) {
      fail(index, e);
    }
  }

  private void fail(long index, Throwable cause) {
    broken = true;
    listener.failed("cannot apply Raft log entry " + index, cause);
  }

  private boolean apply(EntryId entry, Optional<Command> command) {
    listener.applying(entry.term());
    boolean applied = !broken && store.apply(entry, command);
    updateLastAppliedTermIndex(entry.term(), entry.index());
    return applied;
  }

  @Override
  public void notifyLeaderReady() {
    listener.leaderReady();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    listener.notLeader();
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    listener.failed("cannot write its Raft log", cause);
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLeadersLog) {
    listener.snapshotNeeded(firstInLeadersLog.getIndex() - 1);
    return new CompletableFuture<>(); // the node restarts Ratis on the snapshot instead
  }

  private static TermIndex toRatis(EntryId entry) {
    return TermIndex.valueOf(entry.term(), entry.index());
  }
}
