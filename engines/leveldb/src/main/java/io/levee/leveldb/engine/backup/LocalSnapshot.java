package io.levee.leveldb.engine.backup;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.ScanVisitor;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A snapshot of an engine in this process: one scan of all keys. The scan verifies every checksum,
 * and keeps the engine from freeing files, so it gives up before that fills the disk.
 *
 * @param scan visits all entries
 * @param expectedBytes estimates their size
 * @param usableBytes the free space on the engine's disk
 * @param floorBytes the free space below which the engine stops writing
 */
public record LocalSnapshot(
    Consumer<ScanVisitor> scan,
    LongSupplier expectedBytes,
    LongSupplier usableBytes,
    long floorBytes)
    implements Snapshot {

  /** A store refuses sends at four times the floor. */
  private static final int RESERVE_FLOORS = 4;

  /** A broker blocks its producers a little above the reserve. */
  private static final int LOW_FLOORS = 6;

  /** Lets a disk that was low before be backed up, as long as that does not make it worse. */
  private static final long TOLERATED_LOSS_BYTES = 32 << 20;

  private static final int CHECK_BYTES = 1 << 20;

  @Override
  public void read(Set<String> known, Receiver receiver) {
    long usableAtStart = usableBytes.getAsLong();
    receiver.begin(expectedBytes.getAsLong());
    PieceCutter cutter =
        new PieceCutter(piece -> {
          if (known.contains(piece.name())) {
            receiver.unchanged(piece.id());
          } else {
            receiver.changed(piece);
          }
        });
    forEachEntry(cutter::add, usableAtStart);
    cutter.cut();
  }

  /** Takes the snapshot and reports each key and its value, in key order. */
  public void forEachEntry(BiConsumer<byte[], byte[]> visitor) {
    forEachEntry(visitor, usableBytes.getAsLong());
  }

  private void forEachEntry(BiConsumer<byte[], byte[]> visitor, long usableAtStart) {
    long[] unchecked = {0};
    scan.accept((key, value) -> {
      unchecked[0] += key.length + value.length;
      if (unchecked[0] >= CHECK_BYTES) {
        unchecked[0] = 0;
        requireRoom(usableAtStart);
      }
      visitor.accept(key, value);
      return true;
    });
  }

  public long reserveBytes() {
    return RESERVE_FLOORS * floorBytes;
  }

  public void requireRoom(long usableAtStart) {
    long usable = usableBytes.getAsLong();
    if (usable / LOW_FLOORS < Math.max(floorBytes, TOLERATED_LOSS_BYTES / 2)
        && usableAtStart - usable > TOLERATED_LOSS_BYTES) {
      throw new EngineException(
          Code.DISK_FULL,
          ("The copy was stopped because the free space on the store's disk fell from %d to %d"
                  + " bytes. Free some space, or copy to another disk.")
              .formatted(usableAtStart, usable));
    }
  }
}
