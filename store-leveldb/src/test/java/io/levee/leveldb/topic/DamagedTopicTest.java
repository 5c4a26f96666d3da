package io.levee.leveldb.topic;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.assertSound;
import static io.levee.leveldb.MemoryStores.write;
import static io.levee.testkit.contract.ErrorCodes.assertCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.UnreadableEngine;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.DeliveryHandler;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Topics some of whose messages cannot be read, or are lost: all others are there for everybody.
 */
class DamagedTopicTest {

  private static final GroupOptions WORKERS =
      GroupOptions.withAckDeadlineMillis(60_000).holding(9).givingUpAfter(1);

  private final MemoryDisk disk = new MemoryDisk();

  /** Five messages, each appended by itself. */
  private void storeFive(TopicOptions options) {
    open(store -> {
      Topic topic = store.topics().create("events", options);
      for (int i = 1; i <= 5; i++) {
        topic.append(TopicMessage.of(Bytes.utf8("m" + i)));
      }
    });
  }

  private void open(Consumer<MessageStore> use) {
    try (MessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      use.accept(store);
    }
  }

  private void openTopic(Consumer<Topic> use) {
    open(store -> use.accept(store.topics().get("events")));
  }

  private void damage(long position) {
    write(disk, batch -> batch.put(Keys.pack(1, position), new byte[] {1, 2, 3, 4, 5, 6}));
  }

  private static List<Long> positions(TopicPage page) {
    return page.messages().stream().map(StoredTopicMessage::position).toList();
  }

  private static void assertCorrupt(ThrowingCallable read) {
    assertCode(Code.CORRUPT, read);
  }

  @Test
  void aPageEndsBeforeADamagedMessageInBothDirections() {
    storeFive(TopicOptions.KEEP_ALL);
    damage(3);

    openTopic(topic -> {
      assertThat(positions(topic.read(Seek.beginning(), 9))).containsExactly(1L, 2L);
      assertThat(positions(topic.readBackwards(Seek.end(), 9))).containsExactly(5L, 4L);
      assertCorrupt(() -> topic.read(Seek.after(2), 9));
      assertCorrupt(() -> topic.readBackwards(Seek.after(3), 9));
    });
  }

  @Test
  void aLostMessageIsNotPassedOver() {
    storeFive(TopicOptions.KEEP_ALL);
    write(disk, batch -> batch.delete(Keys.pack(1, 3)));

    openTopic(topic -> {
      assertThat(positions(topic.read(Seek.beginning(), 9))).containsExactly(1L, 2L);
      assertCorrupt(() -> topic.read(Seek.after(2), 9));
    });
  }

  @Test
  void whereMessagesAreKeptForATimeThoseBehindADamagedOneAreRead() {
    storeFive(TopicOptions.KEEP_ALL.retainingMillis(86_400_000));
    damage(1);

    openTopic(topic -> {
      assertCorrupt(() -> topic.read(Seek.beginning(), 9));
      assertThat(positions(topic.read(Seek.after(1), 9))).containsExactly(2L, 3L, 4L, 5L);
      assertThat(topic.removeBefore(2)).isEqualTo(1);
      assertThat(positions(topic.read(Seek.beginning(), 9))).hasSize(4);
    });
  }

  @Test
  void whereMessagesAreKeptForATimeThoseBehindALostOneAreRead() {
    storeFive(TopicOptions.KEEP_ALL.retainingMillis(86_400_000));
    write(disk, batch -> batch.delete(Keys.pack(1, 1)));
    write(disk, batch -> batch.delete(Keys.pack(1, 2)));

    openTopic(topic -> {
      assertCorrupt(() -> topic.read(Seek.beginning(), 9));
      assertThat(positions(topic.read(Seek.after(2), 9))).containsExactly(3L, 4L, 5L);
    });
  }

  @Test
  void aDamagedMessageOfACompactedTopicGoesWithTheOthersWhenItsTimeIsOver() {
    ManualClock clock = new ManualClock(Instant.parse("2026-03-01T12:00:00Z"));
    StoreOptions options = NO_UPKEEP.withClock(clock);
    TopicOptions newest =
        TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT).retainingMillis(1_000);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      Topic topic = store.topics().create("events", newest);
      for (int i = 1; i <= 40; i++) {
        topic.append(TopicMessage.of(Bytes.utf8("m")).withKey(Bytes.utf8("k" + i)));
      }
    }
    damage(20);
    clock.advance(Duration.ofSeconds(5));
    try (LevelDbMessageStore store = MemoryStores.open(disk, options)) {
      Topic topic = store.topics().get("events");
      topic.append(TopicMessage.of(Bytes.utf8("m")).withKey(Bytes.utf8("new")));
      ConsumerGroup group = topic.createGroup("workers", WORKERS);
      assertThat(group.poll(9).messages()).extracting(Delivery::position).containsExactly(41L);
      store.runHousekeeping();
      assertThat(topic.info().count()).isEqualTo(1);
      assertThat(topic.info().bytes()).isEqualTo(4);
    }
  }

  @Test
  void aDamagedMessageOfACompactedTopicKeepsItFromNoLimit() {
    TopicOptions four = TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT).retainingMessages(4);
    storeFive(TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT));
    damage(2);
    try (LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      Topic topic = store.topics().get("events");
      store.topics().alter("events", four);
      assertThat(topic.info().count()).isEqualTo(4);
      for (int i = 6; i <= 9; i++) {
        topic.append(TopicMessage.of(Bytes.utf8("m" + i)));
        store.runHousekeeping();
        assertThat(topic.info().count()).isEqualTo(4);
      }
      assertThat(positions(topic.read(Seek.beginning(), 9))).containsExactly(6L, 7L, 8L, 9L);
    }
    assertSound(disk);
  }

  /** Nobody knows how many messages there were in what is damaged. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whereManyMessagesAreLostTheOthersStayThatTheTopicMayKeep(boolean compacting) {
    TopicOptions options =
        compacting ? TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT) : TopicOptions.KEEP_ALL;
    open(store -> {
      Topic topic = store.topics().create("events", options);
      TopicMessage message = TopicMessage.of(Bytes.utf8("m"));
      topic.append(Collections.nCopies(20, message), CommitDurability.SYNC);
      for (int i = 21; i <= 40; i++) {
        topic.append(message);
      }
    });
    damage(20);
    damage(30);
    try (LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      store.topics().alter("events", options.retainingMessages(15).retainingMillis(86_400_000));
      store.runHousekeeping();
      Topic topic = store.topics().get("events");
      assertThat(positions(topic.readBackwards(Seek.end(), 9))).endsWith(32L).hasSize(9);
      assertThat(topic.info().count()).isBetween(10L, 15L);
      assertThat(positions(topic.read(Seek.after(30), 20))).hasSize(10);
    }
  }

  @Test
  void aTopicThatHasLostMessagesIsHeldToItsLimits() {
    storeFive(TopicOptions.KEEP_ALL);
    write(disk, batch -> batch.delete(Keys.pack(1, 1)));
    write(disk, batch -> batch.delete(Keys.pack(1, 2)));

    open(store -> {
      store.topics().alter("events", TopicOptions.KEEP_ALL.retainingMessages(4));
      Topic topic = store.topics().get("events");
      assertThat(topic.append(TopicMessage.of(Bytes.utf8("m6")))).isEqualTo(6);
      assertThat(positions(topic.read(Seek.beginning(), 9))).containsExactly(3L, 4L, 5L, 6L);
    });
  }

  @Test
  void aDamagedMessageKeepsNoOtherFromItsWorker() {
    storeFive(TopicOptions.KEEP_ALL);
    damage(3);

    open(store -> {
      Topic topic = store.topics().get("events");
      store.topics().create("dead", TopicOptions.KEEP_ALL);
      ConsumerGroup group = topic.createGroup("workers", WORKERS.deadLetteringTo("dead"));

      assertThat(group.poll(9).messages())
          .extracting(Delivery::position)
          .containsExactly(1L, 2L, 4L, 5L);
      group.acknowledge(List.of(1L, 2L, 4L, 5L));
      group.retry(List.of(3L), 0);
      topic.append(TopicMessage.of(Bytes.utf8("m6")));
      assertThat(group.poll(9).messages()).extracting(Delivery::position).containsExactly(6L);
      assertThat(group.info().givenUp()).isEqualTo(1);
    });
  }

  /** LevelDB finds a block by the first bytes that tell it from the next: it may end far behind. */
  @Test
  void anUnreadableBlockTakesNoMessageWithItThatTheTopicMayKeep() {
    TopicOptions compacting = TopicOptions.KEEP_ALL.compacting(Compaction.DEFAULT);
    open(store -> {
      Topic topic = store.topics().create("events", compacting);
      for (int i = 1; i <= 5; i++) {
        topic.append(
            Collections.nCopies(10, TopicMessage.of(Bytes.utf8("m"))), CommitDurability.SYNC);
      }
    });
    KeyRange block = KeyRange.closedOpen(Keys.pack(1, 10), Keys.pack(1, 15));
    Engine engine = new UnreadableEngine(MemoryEngine.open(disk), block);
    try (MessageStore store = LevelDbMessageStore.open(engine, NO_UPKEEP)) {
      store.topics().alter("events", compacting.retainingMessages(25));
      Topic topic = store.topics().get("events");
      assertThat(topic.info().count()).isEqualTo(25);
      assertThat(positions(topic.readBackwards(Seek.end(), 99))).hasSize(25).endsWith(26L);
    }
  }

  /** Works off a topic whose third message is damaged. */
  private static final class Worker implements DeliveryHandler {
    private final List<Long> handled = new ArrayList<>();
    private final List<Throwable> told = new ArrayList<>();
    private final List<Throwable> ended = new ArrayList<>();

    @Override
    public Settlement handle(Delivery delivery, StoreTransaction transaction) {
      handled.add(delivery.position());
      return Settlement.ACKNOWLEDGE;
    }

    @Override
    public void unreadable(StoreException damage) {
      told.add(damage);
    }

    @Override
    public void ended(Throwable reason) {
      ended.add(reason);
    }
  }

  private Worker workOff(GroupOptions options) {
    storeFive(TopicOptions.KEEP_ALL);
    damage(3);
    Worker worker = new Worker();
    open(store -> {
      ConsumerGroup group = store.topics().get("events").createGroup("workers", options);
      TopicConsumer.start(store, group, 1, worker).drain();
      assertThat(group.info().inFlight()).isEqualTo(1);
    });
    return worker;
  }

  @Test
  void aConsumerPassesOverADamagedMessageAndTells() {
    Worker worker = workOff(WORKERS);
    assertThat(worker.handled).containsExactly(1L, 2L, 4L, 5L);
    assertThat(worker.told).hasSize(1);
    assertThat(worker.ended).isEmpty();
  }

  @Test
  void aConsumerThatKeepsTheOrderEndsAtADamagedMessage() {
    Worker worker = workOff(GroupOptions.withAckDeadlineMillis(60_000));
    assertThat(worker.handled).containsExactly(1L, 2L);
    assertThat(worker.ended).hasSize(1).first().asString().contains("CORRUPT");
  }

  @Test
  void aPollThatIsGivenOnlyWhatCannotBeReadFails() {
    storeFive(TopicOptions.KEEP_ALL);
    damage(1);

    openTopic(topic -> {
      ConsumerGroup group = topic.createGroup("workers", WORKERS);
      assertCorrupt(() -> group.poll(1));
      assertThat(group.poll(1).messages()).extracting(Delivery::position).containsExactly(2L);
    });
  }
}
