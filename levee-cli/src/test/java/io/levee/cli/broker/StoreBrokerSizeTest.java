package io.levee.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby measures a store in which the active broker is at work. */
final class StoreBrokerSizeTest {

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
