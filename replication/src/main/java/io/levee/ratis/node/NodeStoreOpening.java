package io.levee.ratis.node;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.ArchiveSwitch;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.OpenedEngine;
import io.levee.ratis.directory.RaftFiles;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.log.EntryId;
import io.levee.ratis.log.ReplicaStore;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a node's store, unless the {@link StartCheck} objects. An objection changes no file. */
final class NodeStoreOpening {
  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  private NodeStoreOpening() {}

  /**
   * Returns the open store. {@code further} runs last, before any file is changed.
   *
   * @throws StartCheck.RecoveryNeeded if the node needs something from its peers first
   */
  static Engine open(NodeContext node, UUID cluster, StartCheck check, Runnable further)
      throws IOException {
    ReplicaDirectory directory = node.directory();
    if (!directory.hasStore()) {
      throw check.withoutStore("its store is missing");
    }
    try {
      OpenedEngine opened =
          LevelDbEngine.openExisting(
              directory.store(),
              node.storeOptions().engineOptions(),
              view -> {
                ReplicaStore store = requireReplica(view, directory, cluster);
                Optional<EntryId> conflict = check.conflictWith(store.applied());
                if (conflict.isPresent()) {
                  throw directory.damaged(
                      ReplicaStore.divergence(conflict.get(), store.applied()), null);
                }
                check.requireComplete(store.applied(), store.snapshot());
                ArchiveSwitch.require(view, node.storeOptions(), Optional.of(directory.store()));
                further.run();
              });
      opened.report().warnings(directory.store()).forEach(log::warn);
      return opened.engine();
    } catch (EngineException e) {
      Optional<String> damage = DamageReportingEngine.damageIn(e);
      if (damage.isPresent() || RaftFiles.isMediaError(e)) {
        throw check.withoutStore(damage.orElse("its store cannot be read (" + e.detail() + ")"));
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
}
