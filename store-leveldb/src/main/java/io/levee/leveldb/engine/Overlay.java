package io.levee.leveldb.engine;

import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.log.OperationVisitor;
import io.levee.leveldb.engine.log.ValuePointer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The operations that are in the commit log but not yet in the index, sorted by key. One thread
 * writes; any thread reads without locks.
 *
 * <p>Operations become visible a batch at a time, by {@link #publish}. Older versions of a key are
 * kept, so a scan sees the state at its start.
 */
final class Overlay implements OperationVisitor {

  /** The array header and a skip list node. */
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final int VERSION_OVERHEAD_BYTES = 44;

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
    private final int batch = published;
    private final byte[] end;
    private SkipList.Node<Version> node;
    private byte[] stored;

    /** With a null {@code end} it runs to the last key. */
    private Cursor(byte[] first, byte[] end) {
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
  private volatile int published;
  private long heapBytes;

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
    int batch = published + 1;
    SkipList.Node<Version> node = keys.findOrInsert(key);
    Version newest = node.value();
    if (newest == null) {
      heapBytes += KEY_OVERHEAD_BYTES + key.length;
    }
    boolean sameBatch = newest != null && newest.batch == batch;
    node.setValue(new Version(batch, stored, sameBatch ? newest.older : newest));
    heapBytes += VERSION_OVERHEAD_BYTES + (stored == null ? 0 : stored.length);
  }

  /** Makes the operations since the last call visible together. */
  void publish() {
    int next = published + 1;
    published = next;
  }

  /** The visible version of {@code key}, or null if the overlay has none. */
  Version get(byte[] key) {
    int batch = published;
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
    return new Cursor(range.first(), range.end());
  }

  Cursor cursor() {
    return new Cursor(new byte[0], null);
  }

  /** An upper estimate of the heap it takes. For the writer, or once it is frozen. */
  long heapBytes() {
    return heapBytes;
  }
}
