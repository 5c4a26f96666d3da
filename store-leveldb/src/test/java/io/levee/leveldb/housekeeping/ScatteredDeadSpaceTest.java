package io.levee.leveldb.housekeeping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.engine.IndexType;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Dead space is freed even if no range of keys ever has many deletes at once. */
@Timeout(120)
final class ScatteredDeadSpaceTest {

  private static final long MIB = 1 << 20;
  private static final Destination QUEUE = Destination.queue("orders");

  /** Every value is in the index, as after the collector has moved it. */
  private static final StoreOptions IN_INDEX =
      StoreOptions.DEFAULT
          .withDiskReserveBytes(0)
          .withLogValueBytes(1 << 20)
          .withHousekeepingIntervalMillis(0);

  private final SplittableRandom random = new SplittableRandom(45);

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(IndexType.class)
  @Tag("slow")
  void aFewMessagesInEachOfManyQueues(IndexType index) {
    List<Destination> queues =
        IntStream.range(0, 300).mapToObj(n -> Destination.queue("q" + n)).toList();
    fill(IN_INDEX.withIndex(available(index)), queues, 10, 4_000);
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      store.runHousekeeping();
      assertThat(store.status().diskBytes()).isGreaterThan(11 * MIB);
      queues.forEach(queue -> consume(store, queue, 9));

      awaitDiskBytesBelow(store, 2 * MIB);
      assertThat(store.metrics().compactions().count()).as("not one per queue").isLessThan(10);
    }
  }

  @Test
  @Tag("slow")
  void aSlowConsumersDeletesAddUp() {
    fill(IN_INDEX, List.of(QUEUE), 60, 200_000);
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      for (int i = 0; i < 60; i++) {
        consume(store, QUEUE, 1);
        for (int quietRounds = 0; quietRounds < 3; quietRounds++) {
          store.runHousekeeping();
        }
      }
      assertThat(store.status().diskBytes()).isLessThan(MIB);
    }
  }

  @Test
  @Tag("slow")
  void overwrittenValues() {
    try (MessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      store.collections().declare("stock");
      putAll(store, 100_000);
    }
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      store.runHousekeeping();
      putAll(store, 10);

      awaitDiskBytesBelow(store, MIB);
    }
  }

  @Test
  void theIndexIsCompactedAfterADrainAndNotDuringIt() {
    fill(IN_INDEX, List.of(QUEUE), 60, 200_000);
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      store.runHousekeeping();
      long before = store.metrics().compactions().count();
      for (int round = 0; round < 6; round++) {
        consume(store, QUEUE, 10);
        store.runHousekeeping();
      }
      assertThat(store.metrics().compactions().count()).isEqualTo(before);

      awaitDiskBytesBelow(store, MIB);
    }
  }

  @Test
  void aSmallAmountIsFreedOnRequest() {
    fill(IN_INDEX, List.of(QUEUE), 150, 4_000);
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      consume(store, QUEUE, 150);
      store.runHousekeeping();
      store.runHousekeeping();
      assertThat(store.status().diskBytes()).isGreaterThan(500_000);

      store.reclaimSpace();
      store.runHousekeeping();
      assertThat(store.status().diskBytes()).isLessThan(100_000);
    }
  }

  /** LevelDB puts its first table into the lowest level, and rewrites it only for an overlap. */
  @ParameterizedTest
  @EnumSource(IndexType.class)
  void deadKeysInTheFirstTableAreFreedWithoutAnotherCommit(IndexType index, @TempDir Path copy) {
    try (LevelDbMessageStore store =
        LevelDbMessageStore.open(directory, IN_INDEX.withIndex(available(index)))) {
      store.declare(QUEUE);
      StoreTransaction transaction = store.begin();
      for (int i = 0; i < 150; i++) {
        transaction.enqueue(QUEUE, Message.of(Bytes.EMPTY, incompressible(4_000)));
      }
      transaction.commit();
      store.checkpointTo(copy); // also moves the messages into the index's memory
      consume(store, QUEUE, 150);

      store.reclaimSpace();
      awaitDiskBytesBelow(store, 100_000);
    }
  }

  @Test
  void aSmallAmountIsFreedNearTheDiskReserve() throws IOException {
    fill(IN_INDEX, List.of(QUEUE), 150, 4_000);
    long reserveBytes = Files.getFileStore(directory).getUsableSpace() * 5 / 6;
    try (LevelDbMessageStore store =
        LevelDbMessageStore.open(directory, IN_INDEX.withDiskReserveBytes(reserveBytes))) {
      consume(store, QUEUE, 150);

      awaitDiskBytesBelow(store, 100_000);
    }
  }

  @Test
  void anIdleStoreIsNotCompactedAgainEvenOnRequest() {
    fill(IN_INDEX, List.of(QUEUE), 150, 4_000);
    try (LevelDbMessageStore store = LevelDbMessageStore.open(directory, IN_INDEX)) {
      consume(store, QUEUE, 100);
      store.reclaimSpace();
      awaitDiskBytesBelow(store, 300_000);
      long compactions = store.metrics().compactions().count();

      for (int i = 0; i < 5; i++) {
        store.reclaimSpace();
        store.runHousekeeping();
      }
      assertThat(store.metrics().compactions().count()).isEqualTo(compactions);
    }
  }

  private static void awaitDiskBytesBelow(LevelDbMessageStore store, long bytes) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          store.runHousekeeping();
          assertThat(store.status().diskBytes()).isLessThan(bytes);
        });
  }

  private void fill(StoreOptions options, List<Destination> queues, int messages, int bodyBytes) {
    try (MessageStore store = LevelDbMessageStore.open(directory, options)) {
      for (Destination queue : queues) {
        store.declare(queue);
        StoreTransaction transaction = store.begin();
        for (int i = 0; i < messages; i++) {
          transaction.enqueue(queue, Message.of(Bytes.EMPTY, incompressible(bodyBytes)));
        }
        transaction.commit(CommitDurability.BUFFERED);
      }
    }
  }

  private void putAll(MessageStore store, int valueBytes) {
    StoreTransaction transaction = store.begin();
    for (int i = 0; i < 100; i++) {
      transaction.put("stock", Bytes.utf8("key " + i), incompressible(valueBytes));
    }
    transaction.commit(CommitDurability.BUFFERED);
  }

  private static void consume(MessageStore store, Destination queue, int messages) {
    StoreTransaction transaction = store.begin();
    for (StoredMessage message : store.browse(queue, PageRequest.first(messages)).items()) {
      transaction.acknowledge(message.position());
    }
    transaction.commit(CommitDurability.BUFFERED);
  }

  private Bytes incompressible(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private static IndexType available(IndexType type) {
    assumeTrue(type != IndexType.LEVELDB || Platform.hasLevelDb(), Platform.NEEDS_LEVELDB);
    return type;
  }
}
