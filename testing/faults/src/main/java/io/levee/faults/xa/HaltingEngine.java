package io.levee.faults.xa;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;

/** The store's engine, which tells before and after it writes a step of a branch. */
final class HaltingEngine extends ForwardingEngine {

  HaltingEngine(Engine engine) {
    super(engine);
  }

  @Override
  public void write(Batch batch, Durability durability) {
    BranchWrites writes = BranchWrites.in(batch);
    haltIfDue(writes, Moment.When.BEFORE);
    super.write(batch, durability);
    haltIfDue(writes, Moment.When.AFTER);
  }

  private static void haltIfDue(BranchWrites writes, Moment.When when) {
    for (Step step : Step.values()) {
      for (int count = writes.count(step); count > 0; count--) {
        Halt.at(new Moment(when, step));
      }
    }
  }
}
