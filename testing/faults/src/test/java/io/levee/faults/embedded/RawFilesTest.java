package io.levee.faults.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.IndexType;
import io.levee.faults.embedded.RawFiles.Kind;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.system.Damage;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The oracle's parser against the files of a real store. */
class RawFilesTest {

  private static final List<String> NAMES =
      IntStream.range(0, 60).mapToObj(id -> "w0.r." + id).toList();
  private static final Destination QUEUE = Destination.queue("q");

  @TempDir Path directory;

  @Test
  void findsEveryMessageAndKnowsWhatDamageTouches() throws IOException {
    fill(256);
    Census census = new Census(RawFiles.parse(directory));
    assertThat(NAMES).allMatch(name -> census.isComplete(name, copy -> true));
    assertThat(census.position("w0.r.7")).contains(new Census.Position(1, 0, 8));
    assertThat(census.copiesOf("w0.r.x1"))
        .extracting(copy -> copy.key().substring(0, 2))
        .contains("40", "42", "21");
    Copy chunk =
        census.copiesOf("w0.r.41").stream()
            .filter(copy -> copy.key().startsWith("21") && Kind.SEGMENT.matches(copy.file()))
            .findFirst()
            .orElseThrow();
    int length = chunk.end() - chunk.start();
    var damage = new Damage(Damage.Operation.ZERO, Path.of(chunk.file()), chunk.start(), length, 0);
    assertThat(NAMES)
        .filteredOn(name -> !census.isComplete(name, copy -> !copy.isHitBy(damage)))
        .containsExactly("w0.r.41");
  }

  @Test
  void readsTheIndexLogAndCompressedTables() throws IOException {
    fill(1 << 20);
    open(1 << 20).close();
    Census census = new Census(RawFiles.parse(directory));
    assertThat(NAMES)
        .allMatch(name -> census.isComplete(name, copy -> !Kind.SEGMENT.matches(copy.file())));
    assertThat(census.copiesOf("w0.r.40"))
        .anyMatch(copy -> copy.end() - copy.start() < copy.value().length);
  }

  @Test
  void mimicHasTheChecksumOfOneOtherWrongByte() throws IOException {
    Files.write(directory.resolve("file"), body(1));
    new Damage(Damage.Operation.MIMIC, Path.of("file"), 10, 4, 0).applyTo(directory);
    byte[] damaged = Files.readAllBytes(directory.resolve("file"));
    damaged[14] ^= 1;
    assertThat(damaged).isNotEqualTo(body(1));
    assertThat(crc32c(damaged)).isEqualTo(crc32c(body(1)));
  }

  private static long crc32c(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return crc.getValue();
  }

  /** Every fifth body can be compressed. */
  private static byte[] body(int id) {
    byte[] body = new byte[150 * id];
    if (id % 5 > 0) {
      new SplittableRandom(id).nextBytes(body);
    }
    return body;
  }

  private MessageStore open(int logValueBytes) {
    return LevelDbMessageStore.open(
        directory,
        StoreOptions.DEFAULT
            .withIndex(IndexType.ROCKSDB)
            .withWriteBufferBytes(64 << 10)
            .withInlineBytes(1024)
            .withChunkBytes(4096)
            .withLogValueBytes(logValueBytes)
            .withDiskReserveBytes(0));
  }

  private void fill(int logValueBytes) {
    try (MessageStore store = open(logValueBytes)) {
      store.declare(QUEUE);
      for (int id = 0; id < NAMES.size(); id++) {
        send(store, NAMES.get(id), id).commit();
      }
      BranchId branch = new BranchId(1, Bytes.utf8(Names.marker("w0.r.x1")), Bytes.EMPTY);
      store.dtx().prepare(branch, send(store, "w0.r.61", 61));
    }
  }

  private static StoreTransaction send(MessageStore store, String name, int id) {
    StoreTransaction transaction = store.begin();
    Message message = Message.of(Bytes.utf8(Names.marker(name)), Bytes.wrap(body(id)));
    transaction.enqueue(QUEUE, message.withIdentity(MessageIdentity.of("producer", id)));
    return transaction;
  }
}
