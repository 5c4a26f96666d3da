package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class CheckpointerFailureTest {

  @Test
  void failureIsFinalEvenIfThereIsNoHeapToDescribeIt() {
    Checkpointer checkpointer =
        new Checkpointer(null, EngineOptions.defaults(), null, null, null, null);
    Runnable halfDone =
        () -> {
          throw new OutOfMemoryError() {
            @Override
            public String getMessage() {
              throw new OutOfMemoryError("no heap for the message");
            }
          };
        };

    assertThatThrownBy(() -> checkpointer.exclusively(halfDone))
        .hasMessage("no heap for the message");

    assertThatThrownBy(checkpointer::checkpoint).hasMessageContaining("ran out of memory");
    assertThatThrownBy(checkpointer::admitWrite).hasMessageContaining("ran out of memory");
  }
}
