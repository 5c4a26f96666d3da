package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.InPlaceRepair;
import io.levee.leveldb.StoreOptions;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker with {@code skipDamagedMessages} on a store whose index is damaged. */
final class RepairAtStartTest extends FaultCase {

  @BeforeEach
  void storeThreeMessagesInATable() throws Exception {
    start();
    send("one", "two", "three");
    stop();
    start(); // the index's log becomes a table
    stop();
  }

  @Test
  void eachKindOfDamageIsRepairedAndTheOriginalsAreKept() throws Exception {
    Path manifest = file("MANIFEST-.*");
    overwrite(manifest, 10);
    byte[] damaged = Files.readAllBytes(manifest);
    assertThat(refusal()).hasMessageContaining("levee repair");
    assertThat(store().resolve("levee.damaged.1")).doesNotExist();

    restartSkipping();
    assertThat(store().resolve("levee.damaged.1").resolve(manifest.getFileName()))
        .hasBinaryContent(damaged);
    assertThat(log.has("3 saved, 0 lost")).isTrue();
    assertThat(log.has("last stop: unknown")).isTrue();
    assertThat(log.has("Its original files are in " + store().resolve("levee.damaged.1"))).isTrue();

    Path table = file(".*\\.sst");
    overwrite(table, (int) Files.size(table) - 8);
    restartSkipping();
    Files.delete(file("MANIFEST-.*"));
    restartSkipping();
    Files.delete(file("CURRENT"));
    restartSkipping();

    assertThat(store().resolve("levee.damaged.4")).isDirectory();
    start();
    assertThat(drain()).containsExactly("one", "two", "three");
  }

  @Test
  void aSwapThatAKillInterruptedIsFinishedEvenWithoutTheSetting() throws Exception {
    Files.delete(file("CURRENT"));
    new InPlaceRepair(store())
        .writeCopy(
            StoreOptions.DEFAULT.withDiskReserveBytes(0), NameResolver.NONE, ProgressListener.NONE);
    Files.move(store().resolve("levee.repair"), store().resolve("repair-in-progress"));

    start();

    assertThat(drain()).containsExactly("one", "two", "three");
    assertThat(store().resolve("levee.damaged.1")).isDirectory();
  }

  @Test
  void damageInTheCommitLogIsLeftToTheOperator() throws Exception {
    Files.writeString(store().resolve("segment-0000000009"), "not a segment");
    adapter.setSkipDamagedMessages(true);

    assertThat(refusal()).hasMessageContaining("levee repair");
    assertThat(store().resolve("levee.damaged.1")).doesNotExist();
  }

  private void restartSkipping() throws Exception {
    adapter.setSkipDamagedMessages(true);
    start();
    assertThat(stored(QUEUE)).isEqualTo(3);
    stop();
  }

  private Path file(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(store())) {
      return files
          .filter(file -> file.getFileName().toString().matches(pattern))
          .findFirst()
          .orElseThrow();
    }
  }

  private static void overwrite(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, offset, offset + 8, (byte) -1);
    Files.write(file, bytes);
  }
}
