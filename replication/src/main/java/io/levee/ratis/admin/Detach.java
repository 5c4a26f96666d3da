package io.levee.ratis.admin;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.commit.EngineErrors;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.NodeState;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.RaftLogScan;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.directory.Vote;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a stopped node's directory into a single store. After a crash at any step it can be run
 * again:
 *
 * <ol>
 *   <li>Read the log's tail, and refuse a damaged one. The caller decides on a possible loss.
 *   <li>Delete the term and the vote, so that the node no longer votes. The tail may hold entries
 *       that its cluster never commits, and a store that has them must not rejoin.
 *   <li>Apply the tail, and delete the {@link ReplicaKey}. Now the store opens as a single one.
 *   <li>Delete the Raft files, and last the identity.
 * </ol>
 */
public final class Detach {

  private static final Logger log = LoggerFactory.getLogger(Detach.class);

  private static final String AS_IT_IS =
      "'levee repair DIR --to NEWDIR' makes a single store of what this node has applied.";

  private Detach() {}

  /** As {@code Cluster.detach}. */
  public static long run(Path path, StoreOptions options, Consumer<String> onLoss) {
    try (ReplicaDirectory directory = ReplicaDirectory.lock(nodeDirectory(path))) {
      Identity identity = readIdentity(directory);
      Optional<RaftFiles> files =
          identity.clusterId().filter(id -> identity.formatted()).map(directory::raftFiles);
      if (files.isPresent()) {
        directory.finishInstall(identity.clusterId().orElseThrow());
      }
      // A node that never got as far as marking a store has only its identity to lose.
      boolean mayBeMarked =
          files.isPresent() || (identity.founding().isPresent() && directory.hasStore());
      long applied = mayBeMarked ? makeSingle(directory, files, options, onLoss) : 0;
      directory.clearSetUp();
      directory.deleteIdentity();
      return applied;
    } catch (EngineException e) {
      throw EngineErrors.of(e);
    } catch (IOException e) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE,
          "Cannot detach " + path + ": " + e + ". Remove the cause and try again.",
          e);
    }
  }

  /** Accepts the node's store too, as the other commands do. */
  private static Path nodeDirectory(Path path) {
    Path absolute = path.toAbsolutePath();
    if (Files.exists(path.resolve(ReplicaDirectory.IDENTITY))) {
      return path;
    }
    if (absolute.endsWith(BrokerLayout.STORE)
        && Files.exists(absolute.resolveSibling(ReplicaDirectory.IDENTITY))) {
      return absolute.getParent();
    }
    throw notANode(path);
  }

  private static StoreException notANode(Path path) {
    return new StoreException(
        Code.DIRECTORY_UNUSABLE,
        ("%s is not a node's directory: it has no %s. Check the path; it may be a single store"
                + " already. If the file was lost, %s")
            .formatted(path, ReplicaDirectory.IDENTITY, AS_IT_IS));
  }

  private static Identity readIdentity(ReplicaDirectory directory) throws IOException {
    try {
      return directory.readIdentity().orElseThrow(() -> notANode(directory.root()));
    } catch (StoreException e) {
      if (e.code() != Code.CLUSTER_CONFIGURATION) {
        throw e;
      }
      // Its advice is to replace the node, but there may be no cluster left.
      throw unusable(
          directory, ReplicaDirectory.IDENTITY + " is damaged or from a newer release", e);
    }
  }

  /** A node that has not finished joining has no {@code files}. */
  private static long makeSingle(
      ReplicaDirectory directory,
      Optional<RaftFiles> files,
      StoreOptions options,
      Consumer<String> onLoss)
      throws IOException {
    if (!directory.hasStore()) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE,
          "Cannot detach %s: it has no store. Use another node's directory, or a backup."
              .formatted(directory.root()));
    }
    OpenedEngine opened =
        LevelDbEngine.openExisting(
            directory.store(),
            options.engineOptions(),
            view ->
                files.ifPresent(raft ->
                    ReplicaStore.of(view)
                        .ifPresent(store -> requireWholeTail(directory, raft, store, onLoss))));
    try (Engine engine = opened.engine()) {
      // A node's store is not synced, so it is the Raft log that shows whether commits are lost.
      (files.isPresent() ? opened.report().damage() : opened.report().warnings(directory.store()))
          .forEach(log::warn);
      Optional<ReplicaStore> store = ReplicaStore.of(engine);
      long applied =
          store.isPresent() && files.isPresent() ? applyTail(files.get(), store.get()) : 0;
      Batch batch = new Batch();
      batch.delete(ReplicaKey.bytes());
      engine.write(batch, Durability.SYNC);
      return applied;
    }
  }

  private static void requireWholeTail(
      ReplicaDirectory directory, RaftFiles files, ReplicaStore store, Consumer<String> onLoss) {
    long applied = store.applied().index();
    RaftLogScan scan;
    try {
      scan = RaftLogScan.of(files.segments());
    } catch (IOException e) {
      throw unusable(directory, "its Raft log cannot be read (" + e.getMessage() + ")", e);
    }
    String damage =
        scan.firstIndex() > applied + 1
            ? "entries %d to %d are missing or unreadable"
                .formatted(applied + 1, scan.firstIndex() - 1)
            : scan.damageAfterLast();
    Optional<NodeState> state = Optional.empty();
    String loss = "";
    try {
      state = files.readState();
      // Only a node of replication format 1 has no such file.
      if (state.isEmpty() && files.readVote().filter(Vote::checksummed).isPresent()) {
        loss =
            RaftFiles.STATE
                + " is missing, so the Raft log may have lost its last commits unnoticed";
      }
    } catch (IOException | IllegalArgumentException e) {
      loss =
          "%s is unreadable (%s), so the Raft log may have lost its last commits unnoticed"
              .formatted(RaftFiles.STATE, e.getMessage());
    }
    if (damage.isEmpty()) {
      damage = state.map(NodeState::forgotten).orElse("");
    }
    if (!damage.isEmpty()) {
      throw unusable(directory, "its Raft log is damaged (" + damage + ")", null);
    }
    long stoppedAt = state.filter(NodeState::stopped).map(own -> own.last().index()).orElse(-1L);
    if (!Files.exists(directory.raft())
        || Math.max(scan.lastIndex(), store.snapshot().index()) < Math.max(applied, stoppedAt)) {
      throw unusable(directory, "its Raft log is missing or ends too early", null);
    }
    if (state.map(own -> own.tailOf(scan)).orElse(scan.tail()) != RaftLogScan.Tail.WHOLE) {
      loss =
          ("the Raft log is unreadable after entry %d. A power cut does that to unconfirmed"
                  + " entries, but if the disk has failed, up to three confirmed commits are lost")
              .formatted(scan.lastIndex());
    }
    if (!loss.isEmpty()) {
      onLoss.accept(loss);
    }
  }

  private static long applyTail(RaftFiles files, ReplicaStore store) throws IOException {
    long before = store.applied().index();
    files.unformat();
    RaftLogScan scan = RaftLogScan.of(files.segments(), entry -> apply(store, entry));
    return Math.max(0, scan.lastIndex() - before);
  }

  static void apply(ReplicaStore store, LogEntryProto entry) {
    store.apply(
        new EntryId(entry.getTerm(), entry.getIndex()),
        entry.hasStateMachineLogEntry()
            ? Optional.of(
                Command.parse(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()))
            : Optional.empty());
  }

  private static StoreException unusable(
      ReplicaDirectory directory, String problem, Throwable cause) {
    return new StoreException(
        Code.DIRECTORY_UNUSABLE,
        "Cannot detach %s: %s. Use another node's directory if you can. Otherwise %s"
            .formatted(directory.root(), problem, AS_IT_IS),
        cause);
  }
}
