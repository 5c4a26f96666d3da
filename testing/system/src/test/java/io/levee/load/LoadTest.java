package io.levee.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.load.Runner.Result;
import io.levee.load.StockBroker.Build;
import io.levee.system.TestBroker.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The short form of {@code scripts/differential --load}. */
@Tag("slow")
final class LoadTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  /** Release 1.1.0 fails each seed in another way. A change to {@link Generator} needs new ones. */
  @ParameterizedTest
  @ValueSource(longs = 111)
  void leveeCompletesWhatKahaDbCompletes(long seed) throws Exception {
    compare(seed);
  }

  @Tag("harnesses")
  @ParameterizedTest
  @ValueSource(longs = {121, 533, 704})
  void leveeCompletesFurtherSeeds(long seed) throws Exception {
    compare(seed);
  }

  private void compare(long seed) throws Exception {
    List<String> options = List.of("-cp", ClassPaths.with(List.of()));
    Result result =
        new Runner(
                new Build(Store.KAHADB, options),
                new Build(Store.LEVEE, options),
                Duration.ofSeconds(Run.STALL_SECONDS),
                directory,
                "")
            .compare(seed);

    assertThat(result.findings())
        .withFailMessage("%s%n%s", result.summary(), result.details())
        .isEmpty();
  }
}
