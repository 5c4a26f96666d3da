package io.levee.leveldb.engine;

import io.levee.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What a crash leaves of a store: a copy of its files that is taken while it is open. */
final class CrashCopy {

  private CrashCopy() {}

  /**
   * Replaces what is in {@code crashed} by a copy of {@code store}. LevelDB goes on with its tables
   * meanwhile; then the copy is of no moment, and made again.
   */
  static void take(Path store, Path crashed) throws IOException {
    byte[] manifest;
    do {
      delete(crashed);
      Files.createDirectories(crashed);
      manifest = Files.readAllBytes(Manifest.current(store));
      for (Path file : files(store)) {
        copyIfThere(file, crashed);
      }
    } while (!Arrays.equals(manifest, Files.readAllBytes(Manifest.current(store))));
  }

  /**
   * Ends the engine of {@code store}, and leaves its logs as an opening reads them after a kill.
   */
  static void closeAsIfKilled(Engine engine, Path store) throws IOException {
    Map<Path, byte[]> logs = new HashMap<>();
    try (engine) {
      for (Path mirror : NumberedFiles.in(store, NumberedFiles.MIRROR).values()) {
        logs.put(
            LogMirror.logOf(mirror),
            Arrays.copyOf(Files.readAllBytes(mirror), (int) TestStore.endOfRecords(mirror)));
      }
    }
    for (Map.Entry<Path, byte[]> log : logs.entrySet()) {
      Files.write(log.getKey(), log.getValue());
    }
    CloseMarker.delete(store);
  }

  private static void copyIfThere(Path file, Path crashed) throws IOException {
    try {
      Files.copy(file, crashed.resolve(file.getFileName()));
    } catch (NoSuchFileException e) {
      return;
    }
  }

  /** Deletes a directory with all that is in it, if it is there. */
  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path each : all.sorted((one, other) -> other.compareTo(one)).toList()) {
          Files.delete(each);
        }
      }
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> Files.isRegularFile(file)).toList();
    }
  }
}
