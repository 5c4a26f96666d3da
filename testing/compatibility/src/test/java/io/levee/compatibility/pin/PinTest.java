package io.levee.compatibility.pin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PinTest {
  @ParameterizedTest
  @EnumSource
  void everyPinStillHolds(Surface surface, @TempDir Path scratch) throws Exception {
    Set<String> pins = new TreeSet<>();
    try (var baselines = Files.newDirectoryStream(Resources.path("pins"))) {
      for (Path baseline : baselines) {
        Path file = baseline.resolve(surface.fileName());
        // A baseline has no file for a newer surface. RecordedFilesTest notices a deleted one.
        if (Files.exists(file)) {
          pins.addAll(Files.readAllLines(file));
        }
      }
    }
    assertThat(pins).isNotEmpty();

    pins.removeAll(surface.observe(scratch));
    assertThat(pins)
        .as(
            "Lines of %s that no longer hold. Keep the old name beside the new one",
            surface.fileName())
        .isEmpty();
  }
}
