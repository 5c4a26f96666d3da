package io.levee.leveldb.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogMirrorTest {

  private static final int PIECE = 256 << 10;

  @TempDir private Path directory;
  private final Random random = new Random(5);
  private final List<byte[]> records = new ArrayList<>();
  private Path log;

  @BeforeEach
  void nameLog() {
    log = directory.resolve("000003.log");
  }

  @Test
  void aMirrorHasWhatWasAppendedAndNothingElse() throws IOException {
    try (LogMirror mirror = LogMirror.begin(log)) {
      append(mirror, 700);
      append(mirror, 2 * PIECE);

      assertHasRecordsAndZeros(mirror, 0);
    }
  }

  @Test
  void aRecordIsReadAgainHoweverLittleOfItsBlockWasLeft() throws IOException {
    for (int left = 0; left < 20; left++) {
      records.clear();
      try (LogMirror mirror = LogMirror.begin(log)) {
        append(mirror, LogRecords.BLOCK_BYTES - LogRecords.HEADER_BYTES - left);
        append(mirror, 10);

        assertHasRecordsAndZeros(mirror, 0);
        assertThat(mirror.endOffset())
            .isEqualTo(CurrentLog.endOffset(LogRecords.BLOCK_BYTES - left, 10));
      }
    }
  }

  @Test
  void theSpaceBehindASmallWriteIsFilledWithZeros() throws IOException {
    try (LogMirror mirror = LogMirror.begin(log)) {
      append(mirror, 5000);
      mirror.force();

      assertHasRecordsAndZeros(mirror, PIECE);
    }
  }

  @Test
  void theNextPieceIsFilledWhenThisOneIsUsedUp() throws IOException {
    try (LogMirror mirror = LogMirror.begin(log)) {
      append(mirror, 5000);
      mirror.force();
      long filledTo = Files.size(mirror.path());
      append(mirror, PIECE - 5000);
      mirror.force();
      assertThat(mirror.path()).hasSize(filledTo);

      append(mirror, 6000);
      mirror.force();

      assertHasRecordsAndZeros(mirror, PIECE);
    }
  }

  @Test
  void aLargeWriteIsNotWrittenTwice() throws IOException {
    try (LogMirror mirror = LogMirror.begin(log)) {
      append(mirror, 100_000);
      mirror.force();

      assertHasRecordsAndZeros(mirror, 0);
    }
  }

  @Test
  void anInterruptStopsNothing() throws IOException {
    try (LogMirror mirror = LogMirror.begin(log)) {
      Thread.currentThread().interrupt();
      append(mirror, 3000);
      append(mirror, 6000);
      mirror.force();

      assertThat(Thread.interrupted()).isTrue();
      assertHasRecordsAndZeros(mirror, PIECE);
    }
  }

  @Test
  void whatAFormerMirrorOfTheSameNameHeldIsGone() throws IOException {
    Files.write(LogMirror.pathOf(log), new byte[] {1, 2, 3});
    try (LogMirror mirror = LogMirror.begin(log)) {
      assertThat(mirror.path()).isEmptyFile().isEqualTo(directory.resolve("000003.mirror"));
      assertThat(LogMirror.logOf(mirror.path())).isEqualTo(log);
    }
  }

  private void append(LogMirror mirror, int bytes) throws IOException {
    byte[] record = new byte[bytes];
    random.nextBytes(record);
    records.add(record);
    mirror.append(out -> out.put(record));
  }

  private void assertHasRecordsAndZeros(LogMirror mirror, int zeros) throws IOException {
    List<byte[]> found = new ArrayList<>();
    LogRecords.End end =
        LogRecords.read(
            mirror.path(), Integer.MAX_VALUE, (offset, record, gap) -> found.add(record));
    assertThat(found).containsExactlyElementsOf(records);
    assertThat(end.droppedBytes()).isZero();
    assertThat(mirror.path()).hasSize(mirror.endOffset() + zeros);
    assertThat(mirror.aheadBytes()).isEqualTo(zeros);
  }
}
