package io.levee.faults.xa;

import io.levee.engine.Batch;
import io.levee.faults.xa.Moment.Step;
import io.levee.leveldb.key.KeyFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Tells from the keys of a batch which steps of branches it carries. Every branch of these tests
 * takes one message and stores another, and nobody else removes one, so that counting is enough:
 * each prepare puts a hold, each end of a branch deletes one, and only a commit deletes a message.
 */
final class BranchWrites implements Batch.Visitor {

  private final Map<KeyFamily, Integer> puts = new EnumMap<>(KeyFamily.class);
  private final Map<KeyFamily, Integer> deletes = new EnumMap<>(KeyFamily.class);

  /** Returns each step as often as the batch does it. */
  static List<Step> in(Batch batch) {
    BranchWrites writes = new BranchWrites();
    batch.forEach(writes);
    int ended = writes.deletes.getOrDefault(KeyFamily.HOLD, 0);
    int committed = writes.deletes.getOrDefault(KeyFamily.ENTRY, 0);
    int forgotten = writes.deletes.getOrDefault(KeyFamily.BRANCH, 0) - ended;
    List<Step> steps = new ArrayList<>();
    steps.addAll(Collections.nCopies(writes.puts.getOrDefault(KeyFamily.HOLD, 0), Step.PREPARE));
    steps.addAll(Collections.nCopies(committed, Step.COMMIT));
    steps.addAll(Collections.nCopies(Math.max(0, ended - committed), Step.ROLLBACK));
    steps.addAll(Collections.nCopies(Math.max(0, forgotten), Step.FORGET));
    return steps;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    KeyFamily.of(key).ifPresent(family -> puts.merge(family, 1, Integer::sum));
  }

  @Override
  public void delete(byte[] key) {
    KeyFamily.of(key).ifPresent(family -> deletes.merge(family, 1, Integer::sum));
  }
}
