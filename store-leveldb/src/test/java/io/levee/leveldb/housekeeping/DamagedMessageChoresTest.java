package io.levee.leveldb.housekeeping;

import static io.levee.testkit.contract.Commits.put;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first message of a queue and of a topic is unreadable, and the store goes on running. */
final class DamagedMessageChoresTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final Destination TOPIC = Destination.topic("news");
  private static final Bytes STAYS = Bytes.utf8("stays");
  private static final Bytes LEAVES = Bytes.utf8("leaves");

  @TempDir private Path directory;

  private LevelDbMessageStore open() {
    return LevelDbMessageStore.open(
        directory, StoreOptions.DEFAULT.withHousekeepingIntervalMillis(0));
  }

  private static Position send(MessageStore store, Destination target, String word) {
    return put(store, target, Message.of(Bytes.EMPTY, Bytes.utf8(word + "x".repeat(1000))));
  }

  @BeforeEach
  void damage() throws IOException {
    try (MessageStore store = open()) {
      store.declare(QUEUE);
      store.declare(TOPIC);
      store.subscriptions().subscribe(TOPIC, STAYS, Bytes.EMPTY, Start.AT_FIRST);
      store.subscriptions().subscribe(TOPIC, LEAVES, Bytes.EMPTY, Start.AT_FIRST);
      for (String word : new String[] {"victim", "second", "third"}) {
        send(store, QUEUE, word);
        long sequence = send(store, TOPIC, word).sequence();
        StoreTransaction settle = store.begin();
        settle.settle(TOPIC, STAYS, sequence);
        settle.commit();
      }
    }
    Path segment = directory.resolve("segment-0000000001");
    Files.writeString(
        segment, Files.readString(segment, ISO_8859_1).replace("victim", "Victim"), ISO_8859_1);
  }

  @Test
  void aQueueThatGrowsBehindItFailsNoChore() {
    try (LevelDbMessageStore store = open()) {
      for (int round = 0; round < 3; round++) {
        send(store, QUEUE, "more");
        store.runHousekeeping();
      }

      assertThat(store.browse(QUEUE, PageRequest.after(1, 10)).items()).hasSize(5);
    }
  }

  @Test
  void theSweepOfARemovedSubscriptionStepsOverIt() {
    try (LevelDbMessageStore store = open()) {
      store.subscriptions().unsubscribe(TOPIC, LEAVES);
      store.runHousekeeping();

      assertThat(store.find(TOPIC).orElseThrow().messageCount()).isOne();
    }
  }
}
