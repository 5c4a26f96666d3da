package io.levee.faults.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Batch;
import io.levee.engine.Engine;
import io.levee.faults.xa.Moment.Step;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryEngine;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** That a process is halted at the step that is named, and not at another write. */
class BranchWritesTest {

  private static final Destination ORDERS = Destination.queue(XaOrders.ORDERS);
  private static final BranchId BRANCH = new BranchId(1, Bytes.utf8("branch"), Bytes.EMPTY);

  private final Engine memory = MemoryEngine.open();
  private final List<Step> steps = new ArrayList<>();
  private MessageStore store;
  private Position order;

  @BeforeEach
  void open() {
    store = LevelDbMessageStore.open(watched(), StoreOptions.DEFAULT);
    store.declare(ORDERS);
    StoreTransaction offer = store.begin();
    offer.enqueue(ORDERS, message());
    order = offer.commit().outcomes().get(0).position().orElseThrow();
    steps.clear(); // a new store writes its fences, which look like branches
  }

  private Engine watched() {
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("write")) {
                note(BranchWrites.in((Batch) arguments[0]));
              }
              return method.invoke(memory, arguments);
            });
  }

  private void note(BranchWrites writes) {
    for (Step step : Step.values()) {
      for (int i = 0; i < writes.count(step); i++) {
        steps.add(step);
      }
    }
  }

  private static Message message() {
    return Message.of(Bytes.EMPTY, Bytes.utf8("body"));
  }

  private void prepare() {
    StoreTransaction work = store.begin();
    work.acknowledge(order);
    work.enqueue(ORDERS, message());
    store.dtx().prepare(BRANCH, work);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aCommitIsToldFromItsPrepare() {
    prepare();
    store.dtx().commit(BRANCH);
    assertThat(steps).containsExactly(Step.PREPARE, Step.COMMIT);
  }

  @Test
  void aRollbackIsToldFromACommit() {
    prepare();
    store.dtx().rollback(BRANCH);
    assertThat(steps).containsExactly(Step.PREPARE, Step.ROLLBACK);
  }

  @Test
  void forgettingIsToldFromTheForcedOutcome() {
    prepare();
    store.dtx().forceCommit(BRANCH, receipt -> {});
    store.dtx().forget(BRANCH);
    assertThat(steps).containsExactly(Step.PREPARE, Step.COMMIT, Step.FORGET);
  }

  @Test
  void ordinaryWorkIsNoStep() {
    StoreTransaction work = store.begin();
    work.enqueue(ORDERS, message());
    work.commit();
    assertThat(steps).isEmpty();
  }
}
