package io.levee.leveldb.topic.housekeeping;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.write;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.Keys;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What topics cost, and what becomes of messages that they let go. */
class TopicUpkeepTest {

  private final MemoryDisk disk = new MemoryDisk();

  private LevelDbMessageStore open(StoreOptions options) {
    return MemoryStores.open(disk, options);
  }

  @Test
  void messagesWithLongNamesAreErasedInParts() {
    try (LevelDbMessageStore store = open(NO_UPKEEP.withMaxTransactionBytes(1 << 20))) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      String longest = "n".repeat(NO_UPKEEP.maxNameBytes() - 8);
      for (int first = 0; first < 5000; first += 500) {
        List<TopicMessage> messages = new ArrayList<>();
        for (int i = first; i < first + 500; i++) {
          messages.add(TopicMessage.of(Bytes.EMPTY).withIdentity(longest + i));
        }
        topic.append(messages, CommitDurability.BUFFERED);
      }
      topic.removeBefore(5001);

      store.runHousekeeping();
      store.runHousekeeping();
    }
    try (Engine engine = MemoryEngine.open(disk)) {
      assertThat(engine.scan(Keys.packs(1, 1, 5000), (key, value) -> false)).isTrue();
      assertThat(StoreCheck.faults(engine)).isEmpty();
    }
  }

  @Test
  void theProducerThatWasSilentForLongestIsForgotten() {
    StoreOptions two = NO_UPKEEP.withMaxProducers(2);
    try (LevelDbMessageStore store = open(two)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      for (String producer : List.of("a", "b", "a", "c")) {
        long next = topic.lastProducerSequence(producer).orElse(0) + 1;
        topic.append(TopicMessage.of(Bytes.EMPTY).withSequence(producer, next));
      }
      assertThat(topic.lastProducerSequence("b")).isEmpty();
      assertThat(topic.lastProducerSequence("a")).hasValue(2);
    }
    try (LevelDbMessageStore store = open(two)) {
      Topic topic = store.topics().get("events");
      topic.append(TopicMessage.of(Bytes.EMPTY).withSequence("b", 9));
      assertThat(topic.lastProducerSequence("a")).isEmpty();
      assertThat(topic.lastProducerSequence("c")).hasValue(1);
    }
  }

  @Test
  void aRepetitionIsKnownLongerThanItsPosition() {
    try (LevelDbMessageStore store = open(NO_UPKEEP)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      for (int i = 1; i <= 9; i++) {
        topic.append(TopicMessage.of(Bytes.EMPTY).withSequence("a", i));
        topic.append(TopicMessage.of(Bytes.EMPTY));
      }

      assertThat(topic.append(TopicMessage.of(Bytes.EMPTY).withSequence("a", 2))).isEqualTo(3);
      assertThat(topic.append(TopicMessage.of(Bytes.EMPTY).withSequence("a", 1))).isZero();
      assertThat(topic.info().last()).isEqualTo(18);
    }
  }

  @Test
  void aTopicThatIsDroppedWhileItsMessagesAreErasedLeavesNothing() {
    AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});
    Engine engine =
        new ForwardingEngine(MemoryEngine.open(disk)) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            if (range.contains(Keys.pack(1, 2))) {
              meanwhile.getAndSet(() -> {}).run();
            }
            return super.scan(range, visitor);
          }
        };
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, NO_UPKEEP)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.append(TopicMessage.of(Bytes.EMPTY));
      topic.append(TopicMessage.of(Bytes.EMPTY));
      topic.appendAt(TopicMessage.of(Bytes.EMPTY).withIdentity("later"), Long.MAX_VALUE / 2);
      topic.removeBefore(3);
      meanwhile.set(() -> store.topics().drop("events"));
      store.runHousekeeping();
      assertThat(store.topics().find("events")).isEmpty();
      store.runHousekeeping();
    }
    try (Engine closed = MemoryEngine.open(disk)) {
      assertThat(StoreCheck.faults(closed)).isEmpty();
      assertThat(closed.scan(Keys.delayedFrom(1, Due.FIRST), (key, value) -> false)).isTrue();
    }
  }

  /** What a commit reads, all others wait for. */
  @Test
  void aCompactedTopicIsHeldToItsNewLimitsAtOnceAndCountedBefore() {
    AtomicLong readByCommits = new AtomicLong();
    Engine engine =
        new ForwardingEngine(MemoryEngine.open(disk)) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            boolean commits =
                StackWalker.getInstance()
                    .walk(calls -> calls.anyMatch(c -> c.getClassName().endsWith(".Committer")));
            return super.scan(
                range,
                (key, value) -> {
                  readByCommits.addAndGet(commits ? 1 : 0);
                  return visitor.visit(key, value);
                });
          }
        };
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, NO_UPKEEP)) {
      TopicOptions newest = TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT);
      Topic topic = store.topics().create("t", newest);
      for (int i = 0; i < 9; i++) {
        topic.append(TopicMessage.of(Bytes.utf8("v")).withKey(Bytes.utf8("k" + i % 6)));
      }
      runHousekeeping(store, 3);
      assertThat(topic.info().count()).isEqualTo(6);
      readByCommits.set(0);

      store.topics().alter("t", newest.retainingMessages(4));

      assertThat(topic.info().count()).isEqualTo(4);
      assertThat(topic.read(Seek.beginning(), 9).messages())
          .extracting(StoredTopicMessage::position)
          .containsExactly(6L, 7L, 8L, 9L);
      assertThat(readByCommits).hasValue(0);
    }
  }

  @Test
  void aDeadLetterThatIsTooLargeForACommitKeepsNoOtherFromItsWorker() {
    GroupOptions once =
        GroupOptions.withAckDeadlineMillis(60_000)
            .holding(9)
            .givingUpAfter(1)
            .deadLetteringTo("dead");
    StoreOptions large = NO_UPKEEP.withMaxValueBytes(16 << 20);
    try (LevelDbMessageStore store = open(large)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      store.topics().create("dead", TopicOptions.KEEP_ALL);
      topic.append(TopicMessage.of(Bytes.wrap(new byte[12 << 20])));
      topic.append(TopicMessage.of(Bytes.EMPTY));
      ConsumerGroup group = topic.createGroup("g", once);
      group.poll(1);
      group.retry(List.of(1L), 0);
    }
    try (LevelDbMessageStore store = open(large.withMaxTransactionBytes(4 << 20))) {
      ConsumerGroup group = store.topics().get("events").group("g");
      assertThat(group.poll(9).messages()).extracting(Delivery::position).containsExactly(1L);
      assertThat(group.poll(9).messages()).extracting(Delivery::position).containsExactly(2L);
    }
  }

  private boolean isErased(long first, long last) {
    try (Engine engine = MemoryEngine.open(disk)) {
      return engine.scan(Keys.packs(1, first, last), (key, value) -> false);
    }
  }

  /** A busy machine does one step in each round. */
  private static void runHousekeeping(LevelDbMessageStore store, int rounds) {
    for (int round = 0; round < rounds; round++) {
      store.runHousekeeping();
    }
  }

  private void keepHouse(InstantSource clock) {
    try (LevelDbMessageStore store = open(NO_UPKEEP.withClock(clock))) {
      runHousekeeping(store, 3);
    }
  }

  @Test
  void onlyWhatKeepsOutOthersStaysOnTheDiskAlsoAfterAClockWasAhead() {
    ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));
    TopicOptions newest = TopicOptions.KEEP_ALL.retainingMessages(1).deduplicatingMillis(60_000);
    TopicMessage message = TopicMessage.of(Bytes.EMPTY);
    try (LevelDbMessageStore store = open(NO_UPKEEP.withClock(clock))) {
      Topic topic = store.topics().create("events", newest);
      clock.advance(Duration.ofDays(365));
      topic.append(message.withDeduplicationKey(Bytes.utf8("then")));
      clock.advance(Duration.ofDays(-365));
      topic.append(message);
      topic.append(message.withDeduplicationKey(Bytes.utf8("now")));
      topic.append(message);
    }
    keepHouse(clock);
    assertThat(isErased(1, 2)).isTrue();
    assertThat(isErased(3, 3)).isFalse();

    clock.advance(Duration.ofMinutes(1));
    keepHouse(clock);
    assertThat(isErased(1, 3)).isTrue();
  }

  @Test
  void everyCompactedTopicHasItsTurn() {
    try (LevelDbMessageStore store = open(NO_UPKEEP)) {
      TopicOptions newest = TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT);
      List<Topic> topics = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        Topic topic = store.topics().create("t" + i, newest);
        TopicMessage message = TopicMessage.of(Bytes.EMPTY).withKey(Bytes.utf8("k"));
        topic.append(Collections.nCopies(2500, message), CommitDurability.BUFFERED);
        topics.add(topic);
      }

      runHousekeeping(store, 25);

      assertThat(topics).allSatisfy(topic -> assertThat(topic.info().count()).isEqualTo(1));
    }
  }

  /** One that cannot be read is no reason to leave the others. */
  @Test
  void aDamagedMessageStaysAndTheOthersAreCompacted() {
    Topic topic;
    try (LevelDbMessageStore store = open(NO_UPKEEP)) {
      topic = store.topics().create("t", TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT));
      for (int i = 0; i < 6; i++) {
        topic.append(TopicMessage.of(Bytes.utf8("v" + i)).withKey(Bytes.utf8("k" + i % 2)));
      }
    }
    write(disk, batch -> batch.put(Keys.pack(1, 3), new byte[] {1, 2, 3, 4, 5, 6}));
    try (LevelDbMessageStore store = open(NO_UPKEEP)) {
      runHousekeeping(store, 3);
      topic = store.topics().get("t");
      assertThat(topic.read(Seek.after(3), 9).messages())
          .extracting(StoredTopicMessage::position)
          .containsExactly(5L, 6L);
      assertThat(topic.findNewest(Bytes.utf8("k0")).orElseThrow().position()).isEqualTo(5);
      assertThat(topic.info().count()).isEqualTo(3);
    }
  }

  @Test
  void belowTheReserveNothingIsAppendedAndAllElseGoesOn() {
    try (LevelDbMessageStore store = open(NO_UPKEEP.withDiskReserveBytes(1 << 20))) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      store.topics().create("dead", TopicOptions.KEEP_ALL);
      topic.append(Collections.nCopies(3, TopicMessage.of(Bytes.EMPTY)), CommitDurability.SYNC);
      ConsumerGroup group =
          topic.createGroup(
              "g",
              GroupOptions.withAckDeadlineMillis(60_000).givingUpAfter(9).deadLetteringTo("dead"));
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));

      assertCode(
          StoreException.Code.DISK_RESERVE, () -> topic.append(TopicMessage.of(Bytes.EMPTY)));
      assertThat(group.acknowledge(group.poll(1).messages().get(0))).isTrue();
      assertThat(group.reject(group.poll(1).messages().get(0))).isTrue();
      assertThat(store.topics().get("dead").info().last()).isEqualTo(1);
      assertThat(topic.reader("r").read(9).messages()).hasSize(3);
      assertThat(topic.removeBefore(4)).isEqualTo(3);
      store.runHousekeeping();
      assertThat(store.topics().drop("events")).isTrue();
    }
  }

  @Test
  void aWorkerWaitsQuietlyForWhatABranchHolds() {
    AtomicLong looks = new AtomicLong();
    AtomicLong now = new AtomicLong();
    InstantSource clock =
        () -> {
          looks.incrementAndGet();
          return Instant.ofEpochMilli(now.get());
        };
    try (LevelDbMessageStore store = open(NO_UPKEEP.withClock(clock))) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.append(TopicMessage.of(Bytes.EMPTY));
      ConsumerGroup group = topic.createGroup("g", GroupOptions.withAckDeadlineMillis(1));
      StoreTransaction work = store.begin();
      work.acknowledge(group.poll(1).messages().get(0));
      store.dtx().prepare(new BranchId(1, Bytes.utf8("g"), Bytes.utf8("b")), work);
      now.set(1000);
      long before = looks.get();

      assertThat(group.poll(1, 300).messages()).isEmpty();

      assertThat(looks.get() - before).isBetween(1L, 500L);
    }
  }

  /** Time passes between any two looks at the clock. */
  @Test
  void aMessageIsFoundOrNotWhileItsTimePasses() {
    AtomicLong now = new AtomicLong();
    InstantSource ticking = () -> Instant.ofEpochMilli(now.getAndIncrement());
    try (LevelDbMessageStore store = open(NO_UPKEEP.withClock(ticking))) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL.retainingMillis(20));
      for (int i = 0; i < 50; i++) {
        long position = topic.append(TopicMessage.of(Bytes.EMPTY));
        Optional<StoredTopicMessage> found = topic.find(position);
        while (found.isPresent()) {
          assertThat(found.get().position()).isEqualTo(position);
          found = topic.find(position);
        }
      }
    }
  }
}
