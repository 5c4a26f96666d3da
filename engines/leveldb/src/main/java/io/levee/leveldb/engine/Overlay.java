package io.levee.leveldb.engine;

import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.log.OperationVisitor;
import io.levee.leveldb.engine.log.ValuePointer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The operations that are in the commit log but not yet in the index, sorted by key. One thread
 * writes; any thread reads.
 *
 * <p>Operations become visible a batch at a time, by {@link #publish}. Older versions of a key are
 * kept, so a scan sees the state at its start.
 *
 * <p>Operations wait in a queue until a reader needs them or {@value #INSERT_INTERVAL} have
 * arrived. After an fsync the skip list has left the CPU caches, so inserting a few keys per commit
 * costs several times as much as inserting many at once. Only inserting takes a lock.
 */
final class Overlay implements OperationVisitor {

  /** The array header and a skip list node. */
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final int VERSION_OVERHEAD_BYTES = 44;

  /** Also bounds the inserts that a reader has to do or wait for. */
  static final int INSERT_INTERVAL = 512;

  private static final class Operation {
    private final int batch;
    private final byte[] key;
    private final byte[] stored;

    private Operation(int batch, byte[] key, byte[] stored) {
      this.batch = batch;
      this.key = key;
      this.stored = stored;
    }
  }

  /** One value of a key. */
  static final class Version {
    private final int batch;
    private final byte[] stored;
    private final Version older;

    private Version(int batch, byte[] stored, Version older) {
      this.batch = batch;
      this.stored = stored;
      this.older = older;
    }

    /** As {@link StoredValues} encodes it, or null if the key is deleted. Must not be changed. */
    byte[] stored() {
      return stored;
    }
  }

  /** Iterates over the keys as they were when it was created, deleted ones included. */
  final class Cursor {
    private final int batch;
    private final byte[] end;
    private SkipList.Node<Version> node;
    private byte[] stored;

    /** With a null {@code end} it runs to the last key. */
    private Cursor(byte[] first, byte[] end, int batch) {
      this.batch = batch;
      this.end = end;
      moveTo(keys.ceiling(first));
    }

    /** The current key, or null at the end. Must not be changed. */
    byte[] key() {
      return node == null ? null : node.key();
    }

    /** As {@link Version#stored}. */
    byte[] stored() {
      return stored;
    }

    void next() {
      moveTo(node.next());
    }

    private void moveTo(SkipList.Node<Version> from) {
      for (node = from; node != null; node = node.next()) {
        if (end != null && Arrays.compareUnsigned(node.key(), end) >= 0) {
          break;
        }
        Version version = versionAt(node, batch);
        if (version != null) {
          stored = version.stored;
          return;
        }
      }
      node = null;
    }
  }

  private final SkipList<Version> keys = new SkipList<>();
  private final Queue<Operation> queued = new ConcurrentLinkedQueue<>();
  private final AtomicLong repeatedKeyBytes = new AtomicLong();
  private volatile int published;
  private volatile int ended;
  private long operations;
  private long addedBytes;

  @Override
  public void put(byte[] key, byte[] value) {
    add(key, StoredValues.inline(value));
  }

  @Override
  public void putLogged(byte[] key, ValuePointer pointer) {
    add(key, StoredValues.of(pointer));
  }

  @Override
  public void delete(byte[] key) {
    add(key, null);
  }

  private void add(byte[] key, byte[] stored) {
    if (Checkpoint.isReserved(key)) {
      throw new IllegalArgumentException(
          "the key " + HexFormat.of().formatHex(key) + " is reserved for the engine");
    }
    int batch = ended + 1;
    queued.add(new Operation(batch, key, stored));
    addedBytes += keyBytes(key) + VERSION_OVERHEAD_BYTES + (stored == null ? 0 : stored.length);
    if (++operations % INSERT_INTERVAL == 0) {
      insertThrough(batch);
    }
  }

  private static int keyBytes(byte[] key) {
    return KEY_OVERHEAD_BYTES + key.length;
  }

  /** Returns the last batch that a reader sees, once all of it is in the skip list. */
  private int insertComplete(boolean unpublished) {
    int batch = unpublished ? ended : published;
    if (isDue(queued.peek(), batch)) {
      insertThrough(batch);
    }
    return batch;
  }

  private static boolean isDue(Operation operation, int batch) {
    return operation != null && operation.batch <= batch;
  }

  private synchronized void insertThrough(int batch) {
    for (Operation next = queued.peek(); isDue(next, batch); next = queued.peek()) {
      insert(next);
      queued.remove(); // only now: a reader that finds nothing due does not take the lock
    }
  }

  private void insert(Operation operation) {
    SkipList.Node<Version> node = keys.findOrInsert(operation.key);
    Version newest = node.value();
    boolean sameBatch = newest != null && newest.batch == operation.batch;
    node.setValue(
        new Version(operation.batch, operation.stored, sameBatch ? newest.older : newest));
    if (newest != null) {
      repeatedKeyBytes.addAndGet(keyBytes(operation.key));
    }
  }

  /** Ends the current batch, and makes it and all before it visible. */
  void publish() {
    publishThrough(endBatch());
  }

  /** Ends the current batch without making it visible, and returns its number. */
  int endBatch() {
    int next = ended + 1;
    ended = next;
    return next;
  }

  void publishThrough(int batch) {
    if (batch > published) {
      published = batch;
    }
  }

  boolean hasUnpublished() {
    return ended > published;
  }

  /** The visible version of {@code key}, or null if the overlay has none. */
  Version get(byte[] key) {
    return get(key, false);
  }

  /** With {@code unpublished}, it also sees the batches that have only been ended. */
  Version get(byte[] key, boolean unpublished) {
    int batch = insertComplete(unpublished);
    SkipList.Node<Version> node = keys.ceiling(key);
    return node != null && Arrays.equals(node.key(), key) ? versionAt(node, batch) : null;
  }

  private static Version versionAt(SkipList.Node<Version> node, int batch) {
    Version version = node.value();
    while (version != null && version.batch > batch) {
      version = version.older;
    }
    return version;
  }

  Cursor cursor(KeyRange range) {
    return cursor(range, false);
  }

  Cursor cursor(KeyRange range, boolean unpublished) {
    return cursorAt(range, insertComplete(unpublished));
  }

  /** Returns the number of the last visible batch, for {@link #cursorAt}. */
  int visibleBatch() {
    return insertComplete(false);
  }

  Cursor cursorAt(KeyRange range, int batch) {
    return new Cursor(range.first(), range.end(), batch);
  }

  Cursor cursor() {
    return new Cursor(new byte[0], null, visibleBatch());
  }

  /** An upper estimate of the heap it takes. For the writer, or once it is frozen. */
  long heapBytes() {
    return addedBytes - repeatedKeyBytes.get();
  }
}
