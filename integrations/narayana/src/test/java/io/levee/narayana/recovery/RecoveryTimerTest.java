package io.levee.narayana.recovery;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.testkit.FullHeap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class RecoveryTimerTest {

  @Test
  void retriesATaskWhoseFailureCannotBeLogged() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(2);
    RecoveryTimer timer =
        new RecoveryTimer(
            "recovery",
            () -> {
              runs.countDown();
              if (runs.getCount() == 1) {
                throw new FullHeap.Indescribable();
              }
              return false;
            });
    timer.start();
    try {
      timer.request();

      assertThat(runs.await(1, MINUTES)).isTrue();
    } finally {
      timer.stop();
    }
  }
}
