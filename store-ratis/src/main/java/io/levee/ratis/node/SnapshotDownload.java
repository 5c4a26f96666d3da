package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.log.AppliedRecord;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives another node's store beside this node's own, which stays whole until the swap. */
final class SnapshotDownload {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  private final NodeContext node;
  private final AtomicLong bytes = new AtomicLong();
  private volatile Peer source;
  private volatile ControlClient client;
  private volatile boolean cancelled;

  SnapshotDownload(NodeContext node) {
    this.node = node;
  }

  /**
   * Leaves a complete snapshot for {@link ReplicaDirectory#finishInstall}, or nothing.
   *
   * @throws ControlException if the transfer failed and can be tried again
   */
  void run(Peer from, UUID cluster) throws IOException {
    ReplicaDirectory directory = node.directory();
    log.info("Node {} is copying the store from {}.", node.self().id(), from);
    bytes.set(0);
    source = from;
    try (ControlClient connection = node.connect(from)) {
      client = connection;
      if (cancelled) {
        throw new ControlException("The node was stopped.");
      }
      Receiver receiver = new Receiver(cluster);
      StoreCopier.writeReserved(
          directory.beginInstall(),
          engineOptions(),
          target -> {
            receiver.target = target;
            connection.snapshot(cluster, receiver);
          });
      directory.commitInstall(receiver.configuration);
      log.info("Node {} has copied {} bytes from {}.", node.self().id(), bytes, from);
    } finally {
      source = null;
      directory.abortInstall();
    }
  }

  /** The copy keeps this node's index library, whichever the sender uses. */
  private EngineOptions engineOptions() throws IOException {
    EngineOptions options = node.storeOptions().engineOptions();
    return node.directory().hasStore()
        ? options.withIndex(StoreDirectory.recordedIndex(node.directory().store()))
        : options;
  }

  /** Empty unless a download is running. */
  String progress() {
    Peer from = source;
    return from == null
        ? ""
        : "Copying the store from %s: %d MiB so far.".formatted(from, bytes.get() >> 20);
  }

  /** Ends the running download and all later ones. */
  void cancel() {
    cancelled = true;
    ControlClient running = client;
    if (running != null) {
      running.close();
    }
  }

  private final class Receiver implements SnapshotReceiver {
    BiConsumer<byte[], byte[]> target;
    byte[] configuration;
    private final UUID cluster;

    Receiver(UUID cluster) {
      this.cluster = cluster;
    }

    @Override
    public void begin(EntryId entry, byte[] members) {
      configuration = members;
      target.accept(ReplicaKey.bytes(), AppliedRecord.at(cluster, entry).toBytes());
    }

    @Override
    public void entries(Batch batch) {
      for (Batch.Cursor entry = batch.cursor(); entry.next(); ) {
        target.accept(entry.key(), entry.value());
      }
      bytes.addAndGet(batch.sizeBytes());
    }
  }
}
