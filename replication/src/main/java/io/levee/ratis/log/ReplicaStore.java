package io.levee.ratis.log;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.ReplicaKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A node's copy of the store, and the only writer of its engine. Each batch is written together
 * with the id of its log entry, and without an fsync: a crash loses only the newest batches, which
 * the Raft log still has. Thread-safe.
 */
public final class ReplicaStore implements AutoCloseable {

  private static final KeyRange ALL_KEYS =
      KeyRange.closedOpen(new byte[0], HexFormat.of().parseHex("ff".repeat(256)));
  private static final byte[] KEY = ReplicaKey.bytes();
  private static final int RECORD_BYTES = Batch.putBytes(KEY.length, AppliedRecord.BYTES);

  private final Engine engine;
  private final UUID cluster;
  private final ReentrantLock lock = new ReentrantLock(true);

  // An unfinished batch. The applied id stays before it, so that a restart reads it again.
  private final List<ByteBuffer> parts = new ArrayList<>();
  private long partsTerm;
  private int partsBytes;

  private volatile EntryId applied;
  private volatile EntryId snapshot;

  private ReplicaStore(Engine engine, AppliedRecord record) {
    this.engine = engine;
    this.cluster = record.cluster();
    this.applied = record.applied();
    this.snapshot = record.snapshot();
  }

  /** Takes over {@code engine}, unless it holds a single store or nothing. */
  public static Optional<ReplicaStore> of(Engine engine) {
    return engine.get(KEY).map(value -> new ReplicaStore(engine, AppliedRecord.parse(value)));
  }

  /** Durably makes the content of {@code engine} the state before the first log entry. */
  public static void format(Engine engine, UUID cluster) {
    Batch batch = new Batch();
    batch.put(KEY, AppliedRecord.at(cluster, EntryId.NONE).toBytes());
    engine.write(batch, Durability.SYNC);
  }

  /** For reads and compactions. */
  public Engine engine() {
    return engine;
  }

  public UUID cluster() {
    return cluster;
  }

  public EntryId applied() {
    return applied;
  }

  /** The entry after which Ratis replays the log at a start. */
  public EntryId snapshot() {
    return snapshot;
  }

  /**
   * Applies the next entry of the log.
   *
   * @param command empty for one of Ratis's own entries
   * @return false if the store contains the entry already, or its command is from another term
   * @throws IllegalStateException if the store has applied entries of another history
   */
  public boolean apply(EntryId entry, Optional<Command> command) {
    lock.lock();
    try {
      if (conflict(entry, applied)) {
        throw new IllegalStateException(divergence(entry, applied));
      }
      if (entry.index() <= applied.index()) {
        return false;
      }
      Command valid = command.filter(each -> each.term() == entry.term()).orElse(null);
      if (entry.term() != partsTerm || valid instanceof Command.Barrier) {
        dropParts();
        partsTerm = entry.term();
      }
      if (valid instanceof Command.Part part) {
        add(entry, part);
      }
      if (parts.isEmpty()) {
        applied = entry;
      }
      return valid != null;
    } finally {
      lock.unlock();
    }
  }

  /** Whether no log can hold both entries. In a log, terms never fall as indexes rise. */
  public static boolean conflict(EntryId one, EntryId other) {
    int byTerm = Long.signum(one.term() - other.term());
    return byTerm != 0 && byTerm != Long.signum(one.index() - other.index());
  }

  /** Describes a {@link #conflict}. */
  public static String divergence(EntryId inLog, EntryId applied) {
    return ("its store has diverged from the cluster: it has applied %s, but the cluster has %s."
            + " The store may hold confirmed commits that the other nodes have lost, so export it"
            + " before you replace the node")
        .formatted(applied, inLog);
  }

  private void add(EntryId entry, Command.Part part) {
    if (part.offset() != partsBytes) {
      throw new EngineException(
          EngineException.Code.FAILED,
          "Raft log entry %d continues a batch at byte %d, but %d bytes of it came before."
              .formatted(entry.index(), part.offset(), partsBytes));
    }
    parts.add(part.bytes());
    partsBytes = part.end();
    if (partsBytes == part.totalBytes()) {
      Batch batch = StagedValues.decode(parts, engine, RECORD_BYTES);
      dropParts();
      batch.put(KEY, new AppliedRecord(cluster, entry, snapshot).toBytes());
      engine.write(batch, Durability.BUFFERED);
    }
  }

  private void dropParts() {
    parts.clear();
    partsBytes = 0;
  }

  /** Syncs the store, so that the log may be purged up to {@code entry}, which is applied. */
  public void takeSnapshot(EntryId entry) {
    lock.lock();
    try {
      Batch batch = new Batch();
      batch.put(KEY, new AppliedRecord(cluster, applied, entry).toBytes());
      engine.write(batch, Durability.SYNC);
      snapshot = entry;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Visits all keys as of one log entry, while later entries are applied.
   *
   * @param start is told that entry before the first key; it holds up the log, so it must be quick
   */
  public boolean scanAll(Consumer<EntryId> start, ScanVisitor visitor) {
    lock.lock();
    try {
      start.accept(applied);
      return engine.scan(
          ALL_KEYS,
          (key, value) -> {
            unlockIfHeld(); // the scan has its view now
            return visitor.visit(key, value);
          });
    } finally {
      unlockIfHeld();
    }
  }

  private void unlockIfHeld() {
    if (lock.isHeldByCurrentThread()) {
      lock.unlock();
    }
  }

  /** Waits for running scans. */
  @Override
  public void close() {
    engine.close();
  }
}
