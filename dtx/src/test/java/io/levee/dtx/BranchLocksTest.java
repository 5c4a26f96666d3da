package io.levee.dtx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.store.BranchId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BranchLocksTest {

  private static final BranchId BRANCH = BranchId.parse("1:aa:01");

  private final BranchLocks turns = new BranchLocks();

  @Test
  void aSecondCallWaitsThroughAnInterruptAndKeepsTheFlag() throws Exception {
    List<String> order = new CopyOnWriteArrayList<>();
    FutureTask<Boolean> second =
        new FutureTask<>(() -> {
          Thread.currentThread().interrupt();
          turns.take(BRANCH, () -> order.add("second"));
          return Thread.interrupted();
        });
    Thread thread = new Thread(second);

    turns.take(
        BRANCH,
        () -> {
          thread.start();
          while (!second.isDone() && thread.getState() != Thread.State.WAITING) {
            Thread.sleep(1);
          }
          return order.add("first");
        });

    assertThat(second.get()).isTrue();
    assertThat(order).containsExactly("first", "second");
  }

  @Test
  void anotherBranchDoesNotWait() {
    BranchId other = BranchId.parse("1:aa:02");

    assertThat(turns.<String, RuntimeException>take(BRANCH, () -> turns.take(other, () -> "done")))
        .isEqualTo("done");
  }

  @Test
  void aFailedStepEndsItsTurn() {
    IOException failure = new IOException("refused");
    assertThatThrownBy(() ->
            turns.take(
                BRANCH,
                () -> {
                  throw failure;
                }))
        .isSameAs(failure);

    assertThat(turns.<String, RuntimeException>take(BRANCH, () -> "done")).isEqualTo("done");
  }
}
