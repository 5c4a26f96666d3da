package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.session.OpenedSnapshot;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snapshot that another process reads page by page. */
final class PagedSnapshotTest {

  @TempDir private Path directory;

  private Engine snapshot() {
    return OpenedSnapshot.paged(directory, false).engine();
  }

  @Test
  void outlivesWritesCheckpointsAndTheCollector() {
    try (SteppedEngine engine = SteppedEngine.open(directory)) {
      TestStore.fill(engine, 1, 300);
      TestStore.checkpoint(engine);
      TestStore.fill(engine, 301, 400);
      try (Engine snapshot = snapshot()) {
        TestStore.fill(engine, 401, 410);
        TestStore.delete(engine, 400, number -> number % 10 != 0);
        engine.compact(TestStore.ALL);
        engine.maintain();
        TestStore.fill(engine, 411, 800);

        assertThat(TestStore.has(snapshot, 399)).isTrue();
        assertThat(TestStore.numbers(snapshot)).isEqualTo(TestStore.range(1, 400));
      }
    }
  }

  @Test
  void doesNotKeepItsStoreFromClosing() {
    Engine engine = TestStore.openWithThreads(directory);
    TestStore.fill(engine, 1, 3);
    try (Engine snapshot = snapshot()) {
      engine.close();

      assertThatThrownBy(() -> TestStore.numbers(snapshot))
          .isInstanceOf(EngineException.class)
          .hasMessageContaining("CLOSED");
    }
    assertThat(TestStore.numbers(directory)).containsExactly(1, 2, 3);
  }
}
