package io.levee.faults.xa;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.faults.xa.Moment.Step;
import io.levee.leveldb.key.KeyFamily;
import io.levee.store.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.Xid;

/** Ends this process at a moment, without a finally block or a shutdown hook, once it is armed. */
final class Halt {

  /** The exit status of a halted process. */
  static final int STATUS = 86;

  /** The resource that was asked first in this process, by step and transaction. */
  private static final Map<String, String> FIRST = new ConcurrentHashMap<>();

  private static Moment armed;
  private static int countdown;

  private Halt() {}

  /** Halts when {@code moment} comes for the {@code nth} time from now, counted from 1. */
  static synchronized void arm(Moment moment, int nth) {
    armed = moment;
    countdown = nth;
  }

  static synchronized void at(Moment moment) {
    if (moment.equals(armed) && --countdown == 0) {
      System.out.println("Halted " + moment);
      Runtime.getRuntime().halt(STATUS);
    }
  }

  /** Halts between the two resources, and if {@code atCalls} also around the calls of this one. */
  static Probe probe(String resource, boolean atCalls) {
    return new Probe() {
      @Override
      public void pass(Moment moment) {
        if (atCalls) {
          at(moment);
        }
      }

      @Override
      public void calling(Step step, Xid branch) {
        String key = step + Bytes.copyOf(branch.getGlobalTransactionId()).toHex();
        if (!FIRST.computeIfAbsent(key, absent -> resource).equals(resource)) {
          at(Moment.between(step));
        }
      }
    };
  }

  /** Halts before and after {@code engine} writes a step of a branch. */
  static Engine atWrites(Engine engine) {
    return new ForwardingEngine(engine) {
      @Override
      public void write(Batch batch, Durability durability) {
        List<Step> steps = BranchWrites.in(batch);
        steps.forEach(step -> at(Moment.before(step)));
        super.write(batch, durability);
        steps.forEach(step -> at(Moment.after(step)));
      }
    };
  }

  /**
   * Tells from the keys of a batch which steps of branches it carries. Every branch of these tests
   * takes one message and stores another, and nobody else removes one, so that counting is enough:
   * each prepare puts a hold, each end of a branch deletes one, and only a commit deletes a
   * message.
   */
  static final class BranchWrites implements Batch.Visitor {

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
}
