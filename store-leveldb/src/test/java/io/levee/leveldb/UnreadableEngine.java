package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.util.Arrays;
import java.util.Optional;

/** An engine that cannot read a block of its keys, as after damage to the disk. */
public final class UnreadableEngine extends ForwardingEngine {

  private final KeyRange block;

  public UnreadableEngine(Engine engine, KeyRange block) {
    super(engine);
    this.block = block;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    if (block.contains(key)) {
      throw unreadable();
    }
    return super.get(key);
  }

  /**
   * What lies before the block is visited. That nothing else does is known by the next key, and
   * where that lies in the block it cannot be read.
   */
  @Override
  public boolean scan(KeyRange range, ScanVisitor visitor) {
    if (Arrays.compareUnsigned(range.first(), block.end()) >= 0) {
      return super.scan(range, visitor);
    }
    byte[] end = smaller(range.end(), block.first());
    if (isBefore(range.first(), end)
        && !super.scan(KeyRange.closedOpen(range.first(), end), visitor)) {
      return false;
    }
    if (isBefore(end, block.first())
        && !super.scan(KeyRange.closedOpen(end, block.first()), (key, value) -> false)) {
      return true;
    }
    throw unreadable();
  }

  private static byte[] smaller(byte[] one, byte[] other) {
    return isBefore(one, other) ? one : other;
  }

  private static boolean isBefore(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }

  private static EngineException unreadable() {
    return new EngineException(Code.CORRUPT, "a block cannot be read");
  }
}
