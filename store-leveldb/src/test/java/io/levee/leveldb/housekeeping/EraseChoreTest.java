package io.levee.leveldb.housekeeping;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.leveldb.MemoryStores.assertSound;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.MemoryStores;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EraseChoreTest {

  private static final Destination QUEUE = Destination.queue("orders");

  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void erasingNeedsNoSyncAndIsRepeatedAfterAPowerCut() {
    LevelDbMessageStore cut = MemoryStores.open(disk, NO_UPKEEP);
    cut.declare(QUEUE);
    StoreTransaction fill = cut.begin();
    for (int i = 0; i < 2_500; i++) {
      fill.enqueue(QUEUE, Message.of(Bytes.EMPTY, Bytes.utf8("m")));
    }
    fill.commit();
    cut.purge(QUEUE);
    assertThat(housekeepingCommits(cut)).isEqualTo(3);
    disk.cutPower();
    assertThatThrownBy(cut::close).hasMessageContaining("STORE_FAILED");

    try (LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      assertThat(store.find(QUEUE).orElseThrow().messageCount()).isZero();
      assertThat(housekeepingCommits(store)).isEqualTo(3);
    }
    assertSound(disk);
  }

  @Test
  void removedQueuesShareACommit() {
    try (LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      for (int i = 0; i < 120; i++) {
        store.remove(store.declare(Destination.queue("q" + i)).destination());
      }

      assertThat(housekeepingCommits(store)).isEqualTo(3);
    }
    assertThat(owners(KeyFamily.COUNTERS)).isEmpty();
  }

  @Test
  void theTopicsBetweenRemovedOnesKeepTheirKeys() {
    List<Integer> kept = new ArrayList<>();
    try (LevelDbMessageStore store = MemoryStores.open(disk, NO_UPKEEP)) {
      for (int i = 0; i < 120; i++) {
        Destination topic = Destination.topic("t" + i);
        int id = store.declare(topic).id();
        store.subscriptions().subscribe(topic, Bytes.utf8("s"), Bytes.EMPTY, Start.AT_FIRST);
        StoreTransaction send = store.begin();
        send.enqueue(topic, Message.of(Bytes.EMPTY, Bytes.utf8("first")));
        send.enqueue(topic, Message.of(Bytes.EMPTY, Bytes.utf8("second")));
        send.commit();
        StoreTransaction outOfOrder = store.begin();
        outOfOrder.settle(topic, Bytes.utf8("s"), 2);
        outOfOrder.commit();
        if (i % 7 < 2) {
          kept.add(id);
        } else {
          store.remove(topic);
        }
      }

      store.runHousekeeping();
    }

    for (KeyFamily family :
        List.of(KeyFamily.COUNTERS, KeyFamily.SUBSCRIPTION, KeyFamily.SETTLED)) {
      assertThat(owners(family)).as("%s", family).isEqualTo(kept);
    }
    assertSound(disk);
  }

  private static long housekeepingCommits(LevelDbMessageStore store) {
    long before = store.status().commitNumber();
    store.runHousekeeping();
    return store.status().commitNumber() - before;
  }

  private List<Integer> owners(KeyFamily family) {
    List<Integer> ids = new ArrayList<>();
    try (Engine engine = MemoryEngine.open(disk)) {
      engine.scan(Keys.family(family), (key, _) -> ids.add(Keys.idOf(key)));
    }
    return ids.stream().distinct().toList();
  }
}
