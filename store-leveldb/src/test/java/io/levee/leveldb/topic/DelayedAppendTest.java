package io.levee.leveldb.topic;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.DelayedAppend;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What delayed messages cost, and what becomes of them when something goes wrong. */
class DelayedAppendTest {

  private final ManualClock clock = new ManualClock(Instant.ofEpochMilli(1_000_000));
  private final StoreOptions options = NO_UPKEEP.withClock(clock);
  private final MemoryDisk disk = new MemoryDisk();

  private LevelDbMessageStore open() {
    return MemoryStores.open(disk, options);
  }

  private static TopicMessage message(String value) {
    return TopicMessage.of(Bytes.utf8(value));
  }

  private static List<String> values(Topic topic) {
    return topic.read(Seek.beginning(), 1000).messages().stream()
        .map(stored -> stored.message().value().toUtf8())
        .toList();
  }

  /** Counts the entries that scans visit, and the lookups. */
  private static final class CountingEngine extends ForwardingEngine {
    private int visited;

    CountingEngine(Engine engine) {
      super(engine);
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      visited++;
      return super.get(key);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      return super.scan(
          range,
          (key, value) -> {
            visited++;
            return visitor.visit(key, value);
          });
    }
  }

  /** How many entries are visited to append one message that is due and to read it. */
  private int visitedForOne(int delayed) {
    CountingEngine engine = new CountingEngine(MemoryEngine.open(new MemoryDisk()));
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, options)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      StoreTransaction many = store.begin();
      for (int i = 0; i < delayed; i++) {
        many.appendAt("events", message("later"), clock.millis() + 1_000_000 + i);
      }
      many.commit();
      topic.appendAt(message("next"), clock.millis() + 1);
      clock.advance(Duration.ofMillis(1));
      engine.visited = 0;
      assertThat(values(topic)).containsExactly("next");
      return engine.visited;
    }
  }

  @Test
  void whatIsDueCostsTheSameHoweverMuchIsDelayed() {
    assertThat(visitedForOne(10_000)).isEqualTo(visitedForOne(10)).isLessThan(10);
  }

  @Test
  void allThatIsDueComesBeforeWhatIsAppendedNowHoweverMuchThatIs() {
    try (LevelDbMessageStore store = open()) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      Topic other = store.topics().create("others", TopicOptions.KEEP_ALL);
      for (int i = 0; i < 5; i++) {
        topic.appendAt(message(i + "x".repeat(700_000)), clock.millis() + 1);
      }
      other.appendAt(message("due"), clock.millis() + 1);
      clock.advance(Duration.ofMillis(1));

      assertThat(other.append(message("now"))).isEqualTo(2);
      assertThat(topic.append(message("now"))).isEqualTo(6);

      assertThat(values(topic)).extracting(value -> value.charAt(0)).isSorted();
    }
  }

  /**
   * A block of a table that cannot be read. As with LevelDB a scan fails that comes to it, also
   * when it only looks there for the end of its range.
   */
  private static final class DamagedEngine extends ForwardingEngine {
    private byte[] damaged = {};

    DamagedEngine(Engine engine) {
      super(engine);
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      if (Arrays.equals(key, damaged)) {
        throw new EngineException(EngineException.Code.CORRUPT, "a block is damaged");
      }
      return super.get(key);
    }

    @Override
    public boolean scan(KeyRange range, ScanVisitor visitor) {
      boolean[] answer = {true};
      super.scan(
          KeyRange.closedOpen(range.first(), new byte[] {-1}),
          (key, value) -> {
            if (Arrays.equals(key, damaged)) {
              throw new EngineException(EngineException.Code.CORRUPT, "a block is damaged");
            }
            boolean within = range.contains(key);
            answer[0] = !within || visitor.visit(key, value);
            return within && answer[0];
          });
      return answer[0];
    }
  }

  @Test
  void whatLiesBeforeADamagedBlockIsAppendedOnceAndWhatLiesBehindItToo() {
    DamagedEngine engine = new DamagedEngine(MemoryEngine.open(disk));
    try (LevelDbMessageStore store = LevelDbMessageStore.open(engine, options)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.appendAt(message("a"), clock.millis() + 1);
      topic.appendAt(message("b"), clock.millis() + 2);
      DelayedAppend lost = topic.appendAt(message("c"), clock.millis() + 3);
      topic.appendAt(message("d"), clock.millis() + 4);
      engine.damaged = Keys.delayed(1, new Due(lost.dueAtMillis(), lost.number()));
      clock.advance(Duration.ofMillis(5));

      assertThat(values(topic)).containsExactly("a", "b", "d");
    }
  }

  @Test
  void aDamagedMessageKeepsNoOtherFromItsTime() {
    DelayedAppend damaged;
    try (LevelDbMessageStore store = open()) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.appendAt(message("a"), clock.millis() + 1);
      damaged = topic.appendAt(message("b"), clock.millis() + 2);
      topic.appendAt(message("c"), clock.millis() + 3);
    }
    Due due = new Due(damaged.dueAtMillis(), damaged.number());
    MemoryStores.replace(disk, Keys.delayed(1, due), new byte[] {1, 2, 3, 4, 5, 6});
    clock.advance(Duration.ofMillis(5));
    try (LevelDbMessageStore store = open()) {
      Topic topic = store.topics().get("events");
      assertThat(values(topic)).containsExactly("a", "c");
      topic.appendAt(message("d"), clock.millis());
      assertThat(values(topic)).containsExactly("a", "c", "d");
      assertThat(topic.info().delayed().messages()).isEqualTo(1);
    }
  }

  @Test
  void ofADroppedTopicNothingIsLeftOnDisk() {
    try (LevelDbMessageStore store = open()) {
      store.topics().create("events", TopicOptions.KEEP_ALL);
      StoreTransaction many = store.begin();
      for (int i = 0; i < 1_200; i++) {
        many.appendAt("events", message("a").withIdentity("id" + i), clock.millis() + 1);
      }
      many.commit();
      store.topics().drop("events");
      store.runHousekeeping();
    }
    try (Engine engine = MemoryEngine.open(disk)) {
      for (KeyFamily family :
          List.of(KeyFamily.DELAYED, KeyFamily.SCHEDULE, KeyFamily.TOPIC_IDENTITY)) {
        assertThat(engine.scan(Keys.family(family), (key, value) -> false))
            .as("%s", family)
            .isTrue();
      }
      assertThat(StoreCheck.faults(engine)).isEmpty();
    }
  }

  @Test
  void belowTheReserveNothingIsDelayedAndWhatWasIsAppended() {
    StoreOptions reserving = options.withDiskReserveBytes(1 << 20);
    try (LevelDbMessageStore store = MemoryStores.open(disk, reserving)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.appendAt(message("a"), clock.millis() + 1);
      disk.setCapacityBytes(store.status().diskBytes() + (900 << 10));
      clock.advance(Duration.ofMillis(1));

      assertCode(
          StoreException.Code.DISK_RESERVE, () -> topic.appendAt(message("b"), clock.millis()));
      assertThat(values(topic)).containsExactly("a");
    }
  }

  @Test
  void whatCannotBeWrittenNowComesLaterAndTheRestIsRead() {
    StoreOptions reserving = options.withDiskReserveBytes(1 << 20);
    try (LevelDbMessageStore store = MemoryStores.open(disk, reserving)) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.append(message("a"));
      topic.appendAt(message("b"), clock.millis() + 1);
      disk.setCapacityBytes(store.status().diskBytes() + (400 << 10));
      clock.advance(Duration.ofMillis(1));

      assertThat(values(topic)).containsExactly("a");
      store.runHousekeeping();
      disk.setCapacityBytes(Long.MAX_VALUE);
      assertThat(values(topic)).containsExactly("a", "b");
    }
  }

  /** A transaction that did not ask for a sync rides on that of the messages that are due. */
  @Test
  void whoWaitsForWhatSurvivesAPowerCutIsGivenWhatIsDue() {
    try (LevelDbMessageStore store = open()) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.appendAt(message("a"), clock.millis() + 1);
      clock.advance(Duration.ofMillis(1));
      topic.append(List.of(message("b")), CommitDurability.BUFFERED);

      assertThat(topic.info().durable()).isEqualTo(2);
    }
  }

  /** Within its window a key is known by when it was appended, whatever the clock said before. */
  @Test
  void aClockThatWasAheadKeepsNothingOutForLonger() {
    try (LevelDbMessageStore store = open()) {
      Topic topic = store.topics().create("once", TopicOptions.KEEP_ALL.deduplicatingMillis(1_000));
      Instant right = clock.instant();
      clock.advance(Duration.ofDays(1));
      topic.append(message("ahead").withDeduplicationKey(Bytes.utf8("other")));
      clock.set(right);
      topic.append(message("a").withDeduplicationKey(Bytes.utf8("key")));
      topic.append(message("a again").withDeduplicationKey(Bytes.utf8("key")));
      clock.advance(Duration.ofSeconds(1));

      topic.append(message("b").withDeduplicationKey(Bytes.utf8("key")));
      topic.append(message("c").withDeduplicationKey(Bytes.utf8("other")));

      assertThat(values(topic)).containsExactly("ahead", "a", "b", "c");
    }
  }
}
