package io.levee.ratis.node;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.ratis.control.Control;
import io.levee.ratis.directory.Identity;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.log.Command;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import io.levee.store.Scrubber;
import io.levee.store.StoreException;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open store of a formatted node, with Ratis running on it. To install a snapshot the node
 * closes this and starts another, so an install takes the same path as a restart.
 */
final class Member implements StoreStateMachine.Listener, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  private final ReplicaStore store;
  private final LeaderStores leaderStores;
  private final BiConsumer<String, Throwable> onFailure;
  private final Digests digests;
  private final FollowerCompactions compactions;
  private final SnapshotSource snapshots;
  private final LogPurger purger;
  private final FollowerSpace followerSpace;
  private volatile Peer snapshotSource;
  private volatile RaftNode raft;

  private Member(
      NodeContext node,
      ReplicaStore store,
      RaftFiles files,
      LeaderStores leaderStores,
      BiConsumer<String, Throwable> onFailure) {
    this.store = store;
    this.leaderStores = leaderStores;
    this.onFailure = onFailure;
    this.digests = new Digests(store, node.threads("verify"));
    this.compactions = new FollowerCompactions(store.engine(), node.threads("compactor"));
    this.followerSpace = new FollowerSpace(node);
    this.snapshots = new SnapshotSource(store, files);
    this.purger = new LogPurger(store, files, node.options().logRetentionBytes());
  }

  static Member start(
      NodeContext node,
      Identity identity,
      Control control,
      LeaderStores leaderStores,
      BiConsumer<String, Throwable> onFailure)
      throws IOException {
    ReplicaDirectory directory = node.directory();
    UUID cluster = identity.clusterId().orElseThrow();
    RaftFiles files = directory.raftFiles(cluster);
    if (!files.isFormatted()) {
      throw directory.damaged("its Raft log is missing", null);
    }
    directory.finishInstall(cluster);
    files.sync();
    ReplicaStore store = openStore(node, cluster);
    Member member = new Member(node, store, files, leaderStores, onFailure);
    try {
      member.raft = RaftNode.start(node, identity, store, control, member);
      return member;
    } catch (IOException | RuntimeException e) {
      member.close();
      throw e instanceof StoreException refusal
          ? refusal
          : directory.damaged("Ratis does not start (" + e.getMessage() + ")", e);
    }
  }

  private static ReplicaStore openStore(NodeContext node, UUID cluster) throws IOException {
    ReplicaDirectory directory = node.directory();
    if (!directory.hasStore()) {
      throw directory.damaged("its store is missing", null);
    }
    try {
      OpenedEngine opened =
          LevelDbEngine.openExisting(
              directory.store(),
              node.storeOptions().engineOptions(),
              view -> requireReplica(view, directory, cluster));
      opened.report().warnings(directory.store()).forEach(log::warn);
      return requireReplica(opened.engine(), directory, cluster);
    } catch (EngineException e) {
      if (e.code() == EngineException.Code.CORRUPT) {
        // The engine's advice is to repair, but the other nodes have a whole copy.
        String problem = e.detail().replaceFirst("[.;]? [Rr]un 'levee repair'.*", "");
        throw directory.damaged("its store is damaged (" + problem + ")", e);
      }
      throw e;
    }
  }

  private static ReplicaStore requireReplica(
      Engine engine, ReplicaDirectory directory, UUID cluster) {
    ReplicaStore store = ReplicaStore.of(engine).orElse(null);
    if (store == null) {
      throw directory.damaged(
          "its store is a single store, perhaps restored, repaired or detached", null);
    }
    if (!store.cluster().equals(cluster)) {
      throw directory.damaged(
          "its store belongs to cluster " + store.cluster() + ", and not to " + cluster, null);
    }
    return store;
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

  FollowerSpace followerSpace() {
    return followerSpace;
  }

  long logBytes() {
    return purger.logBytes();
  }

  void purgeLog() throws IOException {
    // After a start Ratis reads the log from the snapshot on, also what the store contains already.
    purger.run(raft.log(), Math.min(raft.lastRead(), snapshots.purgeLimit()));
  }

  /** The leader, if it has told this node to install a snapshot. */
  Optional<Peer> snapshotSource() {
    return Optional.ofNullable(snapshotSource);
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
  public void leaderReady() {
    leaderStores.wake();
  }

  @Override
  public void notLeader() {
    leaderStores.fence("it no longer leads the cluster");
  }

  @Override
  public void snapshotNeeded(Peer leader) {
    snapshotSource = leader;
  }

  @Override
  public void failed(String what, Throwable cause) {
    onFailure.accept(what, cause);
  }

  @Override
  public void close() throws IOException {
    digests.stop();
    compactions.stop();
    snapshots.stop();
    try (store) {
      if (raft != null) {
        raft.close();
      }
    }
  }
}
