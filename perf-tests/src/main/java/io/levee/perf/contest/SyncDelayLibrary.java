package io.levee.perf.contest;

import io.levee.perf.result.SyncDelay;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.UnaryOperator;

/** Slows the syncs of a child process: the campaigns' {@code slow-disk.c}, without its faults. */
public final class SyncDelayLibrary {

  private static final String FOLDER = "/io/levee/faults/system/";
  private static final String SOURCE = "slow-disk.c";
  private static final String PRELOAD = "LD_PRELOAD";

  static final String COMPILER = System.getenv().getOrDefault("CC", "cc");

  private final Path file;
  private final Path settings;

  private SyncDelayLibrary(Path file) {
    this.file = file;
    settings = file.toAbsolutePath().resolveSibling("sync-delay.settings");
  }

  /** Returns what adds {@code delay} to a command. Compiles its library into {@code directory}. */
  public static UnaryOperator<Launcher> preload(SyncDelay delay, Path directory)
      throws IOException {
    if (delay.equals(SyncDelay.NONE)) {
      return UnaryOperator.identity();
    }
    Files.createDirectories(directory);
    return compile(delay, COMPILER, directory.toAbsolutePath())::preloadInto;
  }

  /** Compiles the library into {@code directory}, and checks that a process can load it. */
  static SyncDelayLibrary compile(SyncDelay delay, String compiler, Path directory)
      throws IOException {
    Path source = directory.resolve(SOURCE);
    try (InputStream text = SyncDelayLibrary.class.getResourceAsStream(FOLDER + SOURCE)) {
      Files.write(source, text.readAllBytes());
    }
    Path file = directory.resolve("sync-delay.so");
    try {
      Launcher.of(compiler, "-O2", "-shared", "-fPIC", "-pthread", "-o", file.toString())
          .arguments(source.toString(), "-ldl")
          .run();
    } catch (IOException e) {
      throw new IOException(
          ("the sync delay %s needs a C compiler, but '%s' is missing or failed. Install gcc or"
                  + " clang, name another compiler in CC, or use --sync-delay=none. %s")
              .formatted(delay, compiler, e.getMessage()),
          e);
    }
    SyncDelayLibrary library = new SyncDelayLibrary(file);
    library.set(delay);
    library.requireLoadable();
    return library;
  }

  /** Changes the delay, also for running processes, which have the file mapped. */
  void set(SyncDelay delay) throws IOException {
    ByteBuffer values = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.nativeOrder());
    values.putLong(delay.micros()).putLong(delay.model() == SyncDelay.Model.QUEUE ? 1 : 0);
    // Without truncating: a read of the mapping would then be a SIGBUS.
    Files.write(settings, values.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** The loader only warns about a library that it cannot preload, and syncs would stay fast. */
  private void requireLoadable() throws IOException {
    Path maps = Path.of("/proc/self/maps");
    String mapped = file.toRealPath().toString();
    if (!Files.exists(maps)
        || preloadInto(Launcher.of("cat", maps.toString()))
            .run()
            .lines()
            .noneMatch(line -> line.endsWith(mapped))) {
      throw new IOException(
          ("cannot preload %s. A sync delay needs Linux, and a --dir that has no space or colon in"
                  + " its name and is not mounted noexec")
              .formatted(file));
    }
  }

  /** Adds the library to those that the command inherits, such as a profiler's. */
  Launcher preloadInto(Launcher command) {
    String inherited = System.getenv(PRELOAD);
    return command
        .environment("LEVEE_SYNC_DELAY_FILE", settings.toString())
        .environment(PRELOAD, inherited == null ? file.toString() : file + ":" + inherited);
  }
}
