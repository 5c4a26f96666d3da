package io.levee.faults.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.faults.xa.Halt.BranchWrites;
import io.levee.faults.xa.Moment.Step;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** That a process is halted at the step that is named, and not at another write. */
class BranchWritesTest {
  private static final Destination ORDERS = Destination.queue(XaOrders.ORDERS);
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("branch"), Bytes.EMPTY);
  private static final Message MESSAGE = Message.of(Bytes.EMPTY, Bytes.utf8("body"));

  @ParameterizedTest
  @CsvSource({
    "commit, PREPARE COMMIT",
    "rollback, PREPARE ROLLBACK",
    "force, PREPARE COMMIT FORGET"
  })
  void eachStepIsToldFromTheOthersAndFromOrdinaryWork(String ending, String expected) {
    List<Step> steps = new ArrayList<>();
    Engine watched =
        new ForwardingEngine(MemoryEngine.open()) {
          @Override
          public void write(Batch batch, Durability durability) {
            steps.addAll(BranchWrites.in(batch));
            super.write(batch, durability);
          }
        };
    try (MessageStore store = LevelDbMessageStore.open(watched, StoreOptions.DEFAULT)) {
      store.declare(ORDERS);
      steps.clear(); // a new store writes its fences, which look like branches
      StoreTransaction offer = store.begin();
      offer.enqueue(ORDERS, MESSAGE);
      StoreTransaction work = store.begin();
      work.acknowledge(offer.commit().outcomes().get(0).position().orElseThrow());
      work.enqueue(ORDERS, MESSAGE);
      store.dtx().prepare(BRANCH, work);
      switch (ending) {
        case "commit" -> store.dtx().commit(BRANCH);
        case "rollback" -> store.dtx().rollback(BRANCH);
        default -> {
          store.dtx().forceCommit(BRANCH, receipt -> {});
          store.dtx().forget(BRANCH);
        }
      }
    }
    assertThat(steps).map(Step::name).containsExactly(expected.split(" "));
  }
}
