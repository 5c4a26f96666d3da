package io.levee.ratis.node;

import io.levee.engine.Batch;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.ReplicaKey;
import io.levee.leveldb.engine.StoreCopier;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.ratis.control.ControlClient;
import io.levee.ratis.control.ControlException;
import io.levee.ratis.control.SnapshotReceiver;
import io.levee.ratis.directory.MemberList;
import io.levee.ratis.directory.ReplicaDirectory;
import io.levee.ratis.log.AppliedRecord;
import io.levee.ratis.log.EntryId;
import io.levee.store.cluster.Peer;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives another node's store beside this node's own, which stays whole until the swap. */
final class SnapshotDownload {

  private static final Logger log = LoggerFactory.getLogger(RatisReplica.class);

  /** Well below the time after which the sender gives up on a receiver. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A downloaded store: its last entry, and the members at that entry. */
  record Copy(EntryId entry, MemberList members) {}

  private final NodeContext node;
  private final AtomicLong bytes = new AtomicLong();
  private long bytesPerSecond;
  private volatile Peer source;
  private volatile ControlClient client;
  private volatile boolean cancelled;

  SnapshotDownload(NodeContext node) {
    this.node = node;
    this.bytesPerSecond = node.options().copyBytesPerSecond();
  }

  void resetRate() {
    bytesPerSecond = node.options().copyBytesPerSecond();
  }

  /** For a copy that took so long that the others have purged the entries after it. */
  void doubleRate() {
    bytesPerSecond = Math.min(bytesPerSecond, Long.MAX_VALUE / 2) * 2;
    log.warn(
        "Node {} has fallen behind its last copy, so it now copies up to {} MiB/s.",
        node.self().id(),
        bytesPerSecond >> 20);
  }

  /**
   * Leaves a complete snapshot for a {@link Replacement}, or nothing.
   *
   * @param oldest an index that the snapshot must contain
   * @throws ControlException if the transfer failed and can be tried again
   */
  Copy run(Peer from, UUID cluster, long oldest) throws IOException {
    ReplicaDirectory directory = node.directory();
    log.info("Node {} is copying the store from {}.", node.self().id(), from);
    bytes.set(0);
    source = from;
    boolean done = false;
    try (ControlClient connection = node.connect(from)) {
      client = connection;
      if (cancelled) {
        throw new ControlException("The node was stopped.");
      }
      Receiver receiver = new Receiver(cluster, oldest);
      StoreCopier.writeReserved(
          directory.beginInstall(),
          engineOptions(),
          target -> {
            receiver.target = target;
            connection.snapshot(cluster, receiver);
          });
      log.info("Node {} has copied {} bytes from {}.", node.self().id(), bytes, from);
      done = true;
      return receiver.copy;
    } finally {
      source = null;
      if (!done) {
        directory.abortInstall();
      }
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

  boolean isCancelled() {
    return cancelled;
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
    Copy copy;
    private final UUID cluster;
    private final long oldest;
    private long dueNanos = System.nanoTime();

    Receiver(UUID cluster, long oldest) {
      this.oldest = oldest;
      this.cluster = cluster;
    }

    @Override
    public void begin(EntryId entry, byte[] members) {
      if (entry.index() < oldest) {
        throw new ControlException(
            "The copy ends with " + entry + ", but entry " + oldest + " is needed.");
      }
      try {
        copy = new Copy(entry, MemberList.parse(members));
      } catch (IllegalArgumentException e) {
        throw new ControlException("The sender's member list is damaged: " + e.getMessage(), e);
      }
      target.accept(ReplicaKey.bytes(), AppliedRecord.at(cluster, entry).toBytes());
    }

    @Override
    public void entries(Batch batch) {
      for (Batch.Cursor entry = batch.cursor(); entry.next(); ) {
        target.accept(entry.key(), entry.value());
      }
      bytes.addAndGet(batch.sizeBytes());
      throttle(batch.sizeBytes());
    }

    /** Flow control passes the pause on to the sender. */
    private void throttle(long size) {
      long pause = TimeUnit.SECONDS.toNanos(1) * size / bytesPerSecond;
      dueNanos = Math.max(dueNanos + Math.min(pause, MAX_PAUSE_NANOS), System.nanoTime());
      while (!cancelled && dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(Math.min(dueNanos - System.nanoTime(), 100_000_000));
      }
    }
  }
}
