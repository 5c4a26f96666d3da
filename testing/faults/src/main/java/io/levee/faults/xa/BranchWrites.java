package io.levee.faults.xa;

import io.levee.engine.Batch;
import io.levee.faults.xa.Moment.Step;
import io.levee.leveldb.key.KeyFamily;
import java.util.EnumMap;
import java.util.Map;

/**
 * Tells from the keys of a batch which steps of branches it carries. Every branch of these tests
 * takes one message and stores another, and nobody else removes one, so that counting is enough:
 * each prepare puts a hold, each end of a branch deletes one, and only a commit deletes a message.
 */
final class BranchWrites implements Batch.Visitor {

  private final Map<KeyFamily, Integer> puts = new EnumMap<>(KeyFamily.class);
  private final Map<KeyFamily, Integer> deletes = new EnumMap<>(KeyFamily.class);

  static BranchWrites in(Batch batch) {
    BranchWrites writes = new BranchWrites();
    batch.forEach(writes);
    return writes;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    KeyFamily.of(key).ifPresent(family -> puts.merge(family, 1, Integer::sum));
  }

  @Override
  public void delete(byte[] key) {
    KeyFamily.of(key).ifPresent(family -> deletes.merge(family, 1, Integer::sum));
  }

  /** How often it does a step. */
  int count(Step step) {
    int ended = deletes.getOrDefault(KeyFamily.HOLD, 0);
    int committed = deletes.getOrDefault(KeyFamily.ENTRY, 0);
    return switch (step) {
      case PREPARE -> puts.getOrDefault(KeyFamily.HOLD, 0);
      case COMMIT -> committed;
      case ROLLBACK -> ended - committed;
      case FORGET -> Math.max(0, deletes.getOrDefault(KeyFamily.BRANCH, 0) - ended);
      default -> 0;
    };
  }
}
