package io.levee.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class BacklogsTest {

  private static final Destination QUEUE = Destination.queue("orders");

  private volatile long nowMillis;

  @Test
  void oldestMessageIsFoundInAnyLaneAndReadOnlyAfterAChange() {
    StoreOptions options = StoreOptions.DEFAULT.withClock(() -> Instant.ofEpochMilli(nowMillis));
    try (MessageStore store =
        LevelDbMessageStore.open(MemoryEngine.open(new MemoryDisk()), options)) {
      store.declare(QUEUE, DestinationOptions.DEFAULT.withLanes(3));
      enqueue(store, 2, 1000);
      enqueue(store, 0, 2000);
      Backlogs first = Backlogs.NONE.next(store, 1);
      assertThat(first.largest().get(0).oldestMillis()).hasValue(1000);
      assertThat(first.next(store, 1).largest().get(0)).isSameAs(first.largest().get(0));

      StoreTransaction tx = store.begin();
      tx.acknowledge(store.browse(QUEUE, PageRequest.first(1).inLane(2)).items().get(0).position());
      tx.commit();
      enqueue(store, 2, 3000);

      assertThat(first.next(store, 1).largest().get(0).oldestMillis()).hasValue(2000);
    }
  }

  private void enqueue(MessageStore store, int lane, long millis) {
    nowMillis = millis;
    StoreTransaction tx = store.begin();
    tx.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.EMPTY).inLane(lane));
    tx.commit();
  }
}
