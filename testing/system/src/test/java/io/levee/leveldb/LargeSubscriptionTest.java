package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A subscription that has settled every second message keeps a record of each gap. */
@Tag("slow") // 300,000 messages
final class LargeSubscriptionTest {

  private static final Destination TOPIC = Destination.topic("news");
  private static final Bytes ANN = Bytes.utf8("ann");
  private static final int MESSAGES = 300_000;
  private static final int TOGETHER = 1_000;

  @Test
  void whatASubscriptionHasSettledNeverKeepsItFromBeingRemoved() {
    StoreOptions options =
        StoreOptions.DEFAULT
            .withDiskReserveBytes(0)
            .withHousekeepingIntervalMillis(0)
            .withMaxTransactionBytes(1 << 20);
    try (LevelDbMessageStore store =
        LevelDbMessageStore.open(MemoryEngine.open(new MemoryDisk()), options)) {
      store.declare(TOPIC);
      store.subscriptions().subscribe(TOPIC, ANN, Bytes.EMPTY, Start.AT_FIRST);
      for (int first = 1; first < MESSAGES; first += TOGETHER) {
        StoreTransaction messages = store.begin();
        StoreTransaction settled = store.begin();
        for (int sequence = first; sequence < first + TOGETHER; sequence++) {
          messages.enqueue(TOPIC, Message.of(Bytes.EMPTY, Bytes.EMPTY));
          if (sequence % 2 == 0) {
            settled.settle(TOPIC, ANN, sequence);
          }
        }
        messages.commit();
        settled.commit();
      }

      store.subscriptions().unsubscribe(TOPIC, ANN);

      assertThat(store.subscriptions().list(TOPIC)).isEmpty();
    }
  }
}
