package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The syncs, as the JVM's flight recorder sees them. */
@Tag("slow")
final class WriteBackTest {

  @Test
  @SuppressWarnings("try") // only closed
  void aFileThatAppearsInTheTreeIsSyncedBeforeTheEnd(@TempDir Path root) throws Exception {
    Path journal = root.resolve("scheduler/db-1.log");
    CountDownLatch synced = new CountDownLatch(1);
    try (RecordingStream events = new RecordingStream();
        WriteBack syncs = new WriteBack(root)) {
      events.enable("jdk.FileForce").withThreshold(Duration.ZERO);
      events.onEvent(
          "jdk.FileForce",
          event -> {
            if (journal.toString().equals(event.getString("path"))) {
              synced.countDown();
            }
          });
      events.startAsync();
      Files.createDirectory(journal.getParent());
      Files.writeString(journal, "message");

      assertThat(synced.await(1, TimeUnit.MINUTES)).isTrue();
    }
    assertThat(journal).hasContent("message");
  }
}
