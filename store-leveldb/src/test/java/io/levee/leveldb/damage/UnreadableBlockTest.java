package io.levee.leveldb.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A check of a store whose tables have bytes that LevelDB refuses to read. */
class UnreadableBlockTest {

  private static final List<Destination> QUEUES =
      List.of(Destination.queue("orders"), Destination.queue("invoices"));
  private static final int MESSAGES = 60;
  private static final int FLIPS = 16;

  /** What a block of 4 KiB holds, begun and ended ones included. */
  private static final int IN_A_BLOCK = 5;

  @TempDir private Path directory;
  @TempDir private Path copies;
  private Path table;
  private byte[] whole;

  @BeforeEach
  void fillTables() throws IOException {
    StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(0).withLogValueBytes(1 << 20);
    try (MessageStore store = LevelDbMessageStore.open(directory, options)) {
      QUEUES.forEach(store::declare);
      QUEUES.forEach(queue -> fill(store, queue));
    }
    assertThat(check()).isEmpty();
    table = largestTable().toRealPath();
    whole = Files.readAllBytes(table);
  }

  private static void fill(MessageStore store, Destination queue) {
    StoreTransaction sends = store.begin();
    for (int number = 0; number < MESSAGES; number++) {
      byte[] body = new byte[1000];
      new Random(number).nextBytes(body);
      sends.enqueue(queue, Message.of(Bytes.EMPTY, Bytes.wrap(body)));
    }
    sends.commit();
  }

  @Test
  void whatLiesInTheBlockIsNamedAndWhatLiesBehindItIsChecked() throws IOException {
    flip(whole.length / 4);

    List<String> faults = check();

    assertThat(faults.get(0))
        .matches(
            "the records between (message \\d+ of queue://orders( and )?){2} are unreadable: .*")
        .contains(table + " cannot be read: Corruption");
    assertThat(faults.get(1)).matches("queue://orders records 60 messages .* but contains 5\\d .*");
    assertThat(faults).hasSize(2);
  }

  @Test
  void everyDamagedPlaceIsNamed() throws IOException {
    flip(whole.length / 4, 3 * whole.length / 4);

    assertThat(check())
        .filteredOn(fault -> fault.contains(" are unreadable: " + table))
        .satisfiesExactly(
            first ->
                assertThat(first).matches("the records between message \\d+ of queue://orders .*"),
            second ->
                assertThat(second)
                    .matches("the records between message \\d+ of queue://invoices .*"));
  }

  @Test
  void whereverAByteFlipsTheCheckEndsWithAFault() throws IOException {
    for (int flip = 0; flip <= FLIPS; flip++) {
      int at = (int) ((long) (whole.length - 1) * flip / FLIPS);
      flip(at);
      assertThat(check()).as("byte " + at).isNotEmpty();
    }
  }

  @Test
  @Tag("slow")
  void pagesPassOverTheBlockOnRequestWhereverItIs() throws IOException {
    StoreOptions options =
        StoreOptions.DEFAULT.withDiskReserveBytes(0).withSkipDamagedMessages(true);
    for (int part = 1; part < FLIPS; part++) {
      flip(whole.length / FLIPS * part);
      Path copy = copyOf(part);
      int lost = 0;
      try (MessageStore store = LevelDbMessageStore.open(copy, options)) {
        for (Destination queue : QUEUES) {
          lost += MESSAGES - store.browse(queue, PageRequest.first(2 * MESSAGES)).items().size();
        }
      }
      assertThat(lost).as("lost by a byte in part %d", part).isBetween(1, 2 * IN_A_BLOCK);
    }
  }

  /** Opening merges tables, which a damaged one would not outlive in every case. */
  private Path copyOf(int number) throws IOException {
    Path copy = Files.createDirectory(copies.resolve("copy" + number));
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  private void flip(int... places) throws IOException {
    byte[] bytes = whole.clone();
    for (int at : places) {
      bytes[at] ^= 1;
    }
    Files.write(table, bytes);
  }

  private List<String> check() {
    EngineOptions options = EngineOptions.defaults().withDiskReserve(0, 0);
    try (Engine engine = LevelDbEngine.openReadOnly(directory, options).engine()) {
      return StoreCheck.faults(engine);
    } catch (EngineException e) {
      assertThat(e.code()).isEqualTo(EngineException.Code.CORRUPT);
      return List.of(e.detail());
    }
  }

  private Path largestTable() throws IOException {
    Collection<Path> tables = NumberedFiles.in(directory, NumberedFiles.TABLE).values();
    return Collections.max(tables, Comparator.comparingLong(file -> file.toFile().length()));
  }
}
