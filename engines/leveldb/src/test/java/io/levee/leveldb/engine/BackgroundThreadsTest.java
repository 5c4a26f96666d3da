package io.levee.leveldb.engine;

import static io.levee.testkit.contract.StoreContractCase.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.store.Scrubber;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real threads run the steps that other tests run through {@link SteppedEngine}. */
final class BackgroundThreadsTest {

  @TempDir private Path store;

  /** One delete does not fill the overlay, so only the timer can start this checkpoint. */
  @Test
  void theCheckpointerFreesADeadSegmentByItself() throws IOException {
    try (Engine engine = TestStore.openWithThreads(store)) {
      Path first = StoreFiles.newestSegment(store);
      TestStore.fill(engine, 1, 20);
      TestStore.delete(engine, 20, number -> true);

      eventually().until(() -> Files.notExists(first));
    }
  }

  @Test
  void theScrubberRepeatsItsPassesByItself() {
    ScrubOptions often =
        new ScrubOptions(20, 1L << 30, InstantSource.system(), ScrubOptions.DEFAULT.keyDescriber());
    try (Engine engine = LevelDbEngine.open(store, TestStore.options().withScrub(often)).engine()) {
      Scrubber scrubber = engine.service(Scrubber.class).orElseThrow();

      eventually().until(() -> scrubber.status().passes() > 1);

      assertThat(scrubber.status().findings()).isEmpty();
    }
  }
}
