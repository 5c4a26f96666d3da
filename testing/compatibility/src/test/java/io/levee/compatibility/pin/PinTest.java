package io.levee.compatibility.pin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.compatibility.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PinTest {
  private static FutureTask<Set<String>> prometheus;

  /** The endpoint first samples the destinations after 5 s. The other tests run meanwhile. */
  @BeforeAll
  static void startScraping(@TempDir Path scratch) {
    prometheus = new FutureTask<>(() -> Surface.PROMETHEUS.observe(scratch));
    new Thread(prometheus, "prometheus-pins").start();
  }

  @ParameterizedTest
  @EnumSource
  void everyPinStillHolds(Surface surface, @TempDir Path scratch) throws Exception {
    Path file = Resources.path("pins").resolve(Resources.BASELINE).resolve(surface.fileName());
    Set<String> pins = new TreeSet<>(Files.readAllLines(file));
    assertThat(pins).isNotEmpty();

    pins.removeAll(surface == Surface.PROMETHEUS ? prometheus.get() : surface.observe(scratch));
    Breaks.listed().assertExactly(surface.fileName(), pins);
  }
}
