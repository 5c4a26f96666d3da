package io.levee.leveldb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.ScrubFinding;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of the scrubber's findings. */
class ScrubAdviceTest {

  private static final StoreOptions OPTIONS =
      StoreOptions.DEFAULT.withDiskReserveBytes(0).withScrubBytesPerSecond(1L << 30);
  private static final Destination ORDERS = Destination.queue("orders");
  private static final int MESSAGES = 50;

  @TempDir Path root;
  private Path directory;

  @BeforeEach
  void fill() {
    directory = root.resolve("store");
    try (MessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
      store.declare(ORDERS);
      StoreTransaction sends = store.begin();
      for (int number = 1; number <= MESSAGES; number++) {
        sends.enqueue(
            ORDERS, Message.of(Bytes.EMPTY, Bytes.utf8(("<" + number + ">").repeat(200))));
      }
      sends.commit();
    }
  }

  private static List<ScrubFinding> scrub(MessageStore store) {
    return store.scrubber().orElseThrow().startPass().join().findings();
  }

  private Path oldest(Pattern name) throws IOException {
    return NumberedFiles.in(directory, name).firstEntry().getValue();
  }

  private static void overwrite(Path path, long at) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(at);
      file.writeBytes("damaged!");
    }
  }

  private static void assertIntact(Path directory, long messages) {
    try (MessageStore store = LevelDbMessageStore.openExisting(directory, OPTIONS)) {
      assertThat(store.metrics().scrub().findings()).isEmpty();
      assertThat(scrub(store)).isEmpty();
      assertThat(store.find(ORDERS).orElseThrow().messageCount()).isEqualTo(messages);
    }
  }

  @Test
  void aRepairRemovesTheDamagedMessage() throws IOException {
    try (MessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
      Path segment = oldest(NumberedFiles.SEGMENT);
      overwrite(segment, Files.readString(segment, ISO_8859_1).indexOf("<37>") + 40);

      List<ScrubFinding> findings = scrub(store);

      assertThat(findings).singleElement().matches(finding -> finding.unreadableCount() == 1);
      assertThat(findings.get(0).message()).contains("37 of queue://orders", "levee repair");
      assertThat(store.metrics().scrub().findings()).isEqualTo(findings);
    }
    Path repaired = root.resolve("repaired");
    assertThat(StoreRepair.repair(directory, repaired, ProgressListener.NONE).lost()).isOne();
    assertIntact(repaired, MESSAGES - 1);
  }

  @Test
  void aBackupSavesAStoreWhoseManifestIsDamaged() throws IOException {
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, OPTIONS)) {
      overwrite(oldest(NumberedFiles.MANIFEST), 10);

      assertThat(scrub(store)).singleElement().matches(f -> f.advice().contains("levee backup"));

      store.backupTo(root.resolve("backup"));
      store.checkpointTo(root.resolve("copy"));
    }
    assertThatThrownBy(() -> LevelDbMessageStore.open(directory, OPTIONS))
        .isInstanceOf(StoreException.class);
    StoreBackup.restore(root.resolve("backup"), root.resolve("restored"));
    assertIntact(root.resolve("restored"), MESSAGES);
    assertIntact(root.resolve("copy"), MESSAGES);
    StoreRepair.repair(directory, root.resolve("repaired"), ProgressListener.NONE);
    assertIntact(root.resolve("repaired"), MESSAGES);
  }
}
