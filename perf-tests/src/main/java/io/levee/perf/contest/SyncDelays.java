package io.levee.perf.contest;

import io.levee.perf.result.SyncDelay;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Adds a sync delay to processes that are not peers of a contest. */
public final class SyncDelays {

  private SyncDelays() {}

  /** Returns what adds {@code delay} to a command. Compiles its library into {@code directory}. */
  public static UnaryOperator<Launcher> preload(SyncDelay delay, Path directory)
      throws IOException {
    if (delay.equals(SyncDelay.NONE)) {
      return UnaryOperator.identity();
    }
    String compiler = System.getenv().getOrDefault("CC", "cc");
    Files.createDirectories(directory);
    return SyncDelayLibrary.compile(delay, compiler, directory.toAbsolutePath())::preloadInto;
  }
}
