package io.levee.faults.xa;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.faults.xa.Moment.Step;
import io.levee.store.Bytes;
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
}
