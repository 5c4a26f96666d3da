package io.levee.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.broker.StoreBroker.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The size of the store at which producers wait. */
final class StoreLimitTest {

  @TempDir private Path directory;

  /** For a single broker on a free port. */
  static Settings settings(Path directory, long storeLimitBytes) {
    return new Settings(
        directory,
        "127.0.0.1",
        0,
        0,
        storeLimitBytes,
        0,
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Otherwise a broker that starts on a disk that is half full lets nobody send for ever. */
  @Test
  void whatIsStoredAlreadyDoesNotCountAgainstWhatIsFree() throws IOException {
    Path store = Files.createDirectories(directory.resolve("store"));
    Files.write(store.resolve("000005.sst"), new byte[3_000]);
    assertThat(StoreBroker.storeLimitBytes(settings(directory, 0), 1_000)).isEqualTo(4_000);
  }

  @Test
  void anArchiveBesideTheStoreDoesNotRaiseTheLimit() throws IOException {
    Path archive = Files.createDirectories(directory.resolve("archive"));
    Files.write(archive.resolve("file"), new byte[3_000]);
    assertThat(StoreBroker.storeLimitBytes(settings(directory, 0), 1_000)).isEqualTo(1_000);
  }

  @Test
  void aLimitThatWasAskedForIsTheLimit() throws IOException {
    assertThat(StoreBroker.storeLimitBytes(settings(directory, 77), 1_000)).isEqualTo(77);
  }

  /** A standby measures a store in which the active broker is at work. */
  @Test
  void filesThatVanishAreSkipped(@TempDir Path store) throws Exception {
    Files.write(Files.createDirectory(store.resolve("owner")).resolve("kept"), new byte[100]);
    FutureTask<Void> active =
        new FutureTask<>(() -> {
          for (int number = 0; number < 5_000; number++) {
            Files.delete(Files.createFile(store.resolve("brief-" + number)));
          }
          return null;
        });
    new Thread(active, "active").start();

    do {
      assertThat(StoreBroker.bytesIn(store.toFile())).isEqualTo(100);
    } while (!active.isDone());
    active.get();
  }
}
