package io.levee.leveldb.archive.read;

import io.levee.leveldb.archive.files.CommitFile;
import io.levee.leveldb.key.TimelineRecord.Commit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Passes on only the last change of each key within a window of commits. Most messages are consumed
 * soon, and counters change with every commit, so little of a replay has to be written.
 */
final class NetChanges implements CommitFile.Visitor {

  /** A larger window only makes the garbage collector copy a backlog. */
  private static final long WINDOW_BYTES = 1 << 20;

  private static final int ENTRY_OVERHEAD_BYTES = 112;

  private static final class Key {
    final byte[] bytes;

    Key(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    /** {@link Arrays#hashCode} collides for neighbouring big-endian numbers. */
    @Override
    public int hashCode() {
      int hash = 0;
      for (byte each : bytes) {
        hash = (hash + each) * 0x9E37_79B1;
      }
      return hash;
    }
  }

  private final BiConsumer<byte[], byte[]> target;
  private final Map<Key, byte[]> changes = new LinkedHashMap<>();
  private long bytes;
  private long commits;
  private long timeMillis;

  /** {@code target} gets a null value for a delete. */
  NetChanges(BiConsumer<byte[], byte[]> target, long timeMillis) {
    this.target = target;
    this.timeMillis = timeMillis;
  }

  @Override
  public boolean begin(Commit commit) {
    commits++;
    timeMillis = commit.timeMillis();
    return true;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    change(key, value);
  }

  @Override
  public void delete(byte[] key) {
    change(key, null);
  }

  private void change(byte[] key, byte[] value) {
    int keys = changes.size();
    byte[] replaced = changes.put(new Key(key), value);
    bytes += length(value) - length(replaced);
    bytes += changes.size() > keys ? key.length + ENTRY_OVERHEAD_BYTES : 0;
    if (bytes >= WINDOW_BYTES) {
      flush();
    }
  }

  private static long length(byte[] value) {
    return value == null ? 0 : value.length;
  }

  void flush() {
    changes.forEach((key, value) -> target.accept(key.bytes, value));
    changes.clear();
    bytes = 0;
  }

  long commits() {
    return commits;
  }

  /** The time of the last commit. */
  long timeMillis() {
    return timeMillis;
  }
}
