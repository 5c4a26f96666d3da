package io.levee.leveldb.engine.log;

import static io.levee.leveldb.engine.log.BackgroundSync.INTERVAL_BYTES;
import static io.levee.leveldb.engine.log.BackgroundSync.MIN_RECORD_BYTES;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file is closed, so that each sync fails and thereby shows. */
final class BackgroundSyncTest {

  private static final LogPosition END = new LogPosition(1, 0, 1);

  private final BackgroundSync backgroundSync = new BackgroundSync();
  private PositionalFile file;

  @BeforeEach
  void closeAFile(@TempDir Path directory) throws IOException {
    file = PositionalFile.open(directory.resolve("segment"), CREATE, WRITE);
    file.close();
  }

  @Test
  void aFailureFailsEveryLaterSync() throws IOException {
    backgroundSync.written(file, END, INTERVAL_BYTES);

    assertThatThrownBy(backgroundSync::finish).isInstanceOf(ClosedChannelException.class);
    assertThatThrownBy(backgroundSync::finish).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void itRunsWithoutACallerAndItsFailureFailsALaterWrite() throws IOException {
    backgroundSync.written(file, END, INTERVAL_BYTES);

    await()
        .until(() ->
            catchThrowable(() -> backgroundSync.written(file, END, 1))
                instanceof ClosedChannelException);
  }

  @Test
  void smallRecordsStartNone() throws IOException {
    for (int i = 0; i < 100; i++) {
      backgroundSync.written(file, END, MIN_RECORD_BYTES - 1);
    }

    assertThatCode(backgroundSync::finish).doesNotThrowAnyException();
  }

  @Test
  void recordsThatWereSyncedDoNotCount() throws IOException {
    backgroundSync.written(file, END, INTERVAL_BYTES - 1);
    backgroundSync.finish();
    backgroundSync.written(file, END, INTERVAL_BYTES - 1);

    assertThatCode(backgroundSync::finish).doesNotThrowAnyException();
  }
}
