package io.levee.leveldb.engine.index.jni;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class FirstCallLockTest {

  private final FirstCallLock calls = new FirstCallLock();

  @Test
  void aSecondCallWaitsForTheFirst() throws Exception {
    FutureTask<Boolean> second = new FutureTask<>(() -> calls.call(first -> first));
    Thread thread = new Thread(second);

    boolean wasFirst =
        calls.call(first -> {
          thread.start();
          await().until(() -> thread.getState() == Thread.State.BLOCKED);
          return first;
        });

    assertThat(wasFirst).isTrue();
    assertThat(second.get()).isFalse();
  }

  @Test
  void aFailedCallDoesNotCount() throws IOException {
    assertThatIOException()
        .isThrownBy(() ->
            calls.call(first -> {
              throw new IOException("locked");
            }));

    boolean wasFirst = calls.call(first -> first);
    assertThat(wasFirst).isTrue();
  }
}
