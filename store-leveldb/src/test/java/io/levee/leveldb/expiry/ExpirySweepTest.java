package io.levee.leveldb.expiry;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions;
import io.levee.testkit.ManualClock;
import io.levee.testkit.MemoryDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One walk over the expiries, that removes what it can. */
class ExpirySweepTest {

  private static final Destination QUEUE = Destination.queue("orders");

  private final MemoryDisk disk = new MemoryDisk();
  private final ManualClock clock = new ManualClock(Instant.ofEpochMilli(1_000));
  private final StoreOptions options = NO_UPKEEP.withClock(clock);

  @Test
  void moreThanABatchGoesInOneSweep() {
    try (MessageStore store = open()) {
      store.declare(QUEUE);
      send(store, QUEUE, 2_500, 1);
      clock.advance(Duration.ofMillis(10));

      assertThat(store.expire(clock.millis(), 1_700)).isEqualTo(1_700);
      assertThat(store.expire(clock.millis(), Integer.MAX_VALUE)).isEqualTo(800);
      assertThat(store.expire(clock.millis(), 10)).isZero();
    }
  }

  @Test
  void whatExpiresInATopicOfManySubscriptionsGoesInSeveralTransactions() {
    Destination topic = Destination.topic("prices");
    try (MessageStore store = open()) {
      store.declare(topic);
      for (int number = 0; number < 100; number++) {
        Bytes name = Bytes.utf8("s" + number);
        store.subscriptions().subscribe(topic, name, Bytes.EMPTY, Subscriptions.Start.AFTER_LAST);
      }
      send(store, topic, 500, 1);
      clock.advance(Duration.ofMillis(10));
      long before = store.status().commitNumber();

      assertThat(store.expire(clock.millis(), 1_000)).isEqualTo(500);
      assertThat(store.status().commitNumber() - before).isGreaterThan(1);
      assertThat(store.find(topic).orElseThrow().messageCount()).isZero();
    }
  }

  @Test
  void damagedMessagesKeepNoOthers() {
    List<Position> first;
    try (MessageStore store = open()) {
      store.declare(QUEUE);
      first = send(store, QUEUE, 1_001, 1);
      send(store, QUEUE, 5, 2);
    }
    damage(first);
    clock.advance(Duration.ofMillis(10));

    try (MessageStore store = open()) {
      assertThat(store.expire(clock.millis(), 2_000)).isEqualTo(5);
      assertThat(store.expire(clock.millis(), 2_000)).isZero();

      send(store, QUEUE, 1, 1);
      clock.advance(Duration.ofMillis(10));
      assertThat(store.expire(clock.millis(), 2_000)).isEqualTo(1);
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isEqualTo(1_001);
    }
  }

  private MessageStore open() {
    return MemoryStores.open(disk, options);
  }

  private List<Position> send(MessageStore store, Destination queue, int count, long millis) {
    List<Position> positions = new ArrayList<>();
    StoreTransaction transaction = store.begin();
    for (int i = 0; i < count; i++) {
      Message message = Message.of(Bytes.EMPTY, Bytes.utf8("m"));
      transaction.enqueue(queue, message.expiringAt(clock.millis() + millis));
    }
    transaction.commit().outcomes().forEach(each -> positions.add(each.position().orElseThrow()));
    return positions;
  }

  private void damage(List<Position> positions) {
    write(
        disk,
        batch ->
            positions.forEach(
                position -> batch.put(Keys.entry(position), new byte[] {1, 2, 3, 4, 5})));
  }
}
