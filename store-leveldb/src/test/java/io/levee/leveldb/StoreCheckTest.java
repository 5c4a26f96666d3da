package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.faults;
import static io.levee.leveldb.MemoryStores.replace;
import static io.levee.testkit.contract.Commits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.leveldb.key.ChunkRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyText;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.Subscriptions.Start;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A store with a record of every kind, from which one record is taken at a time. */
class StoreCheckTest {

  private static final Destination QUEUE = Destination.queue("orders");
  private static final Destination TOPIC = Destination.topic("prices");
  private static final Bytes SUBSCRIPTION = Bytes.utf8("s");
  private static final Bytes OTHER = Bytes.utf8("t");
  private static final Message SMALL = Message.of(Bytes.EMPTY, Bytes.utf8("body"));

  private final MemoryDisk disk = new MemoryDisk();

  @BeforeEach
  void storeARecordOfEveryKind() {
    StoreOptions options =
        SmallStore.options(InstantSource.system()).withHousekeepingIntervalMillis(0);
    try (MessageStore store = MemoryStores.open(disk, options)) {
      store.declare(QUEUE, DestinationOptions.DEFAULT.withLanes(2));
      store.declare(TOPIC);
      store.declare(Destination.deadLetterChannel("dead"));
      store.subscriptions().subscribe(TOPIC, SUBSCRIPTION, Bytes.EMPTY, Start.AFTER_LAST);
      store.subscriptions().subscribe(TOPIC, OTHER, Bytes.EMPTY, Start.AFTER_LAST);
      Position rich = put(store, QUEUE, rich());
      Position refused = put(store, QUEUE, SMALL);
      for (int number = 0; number < 3; number++) {
        put(store, TOPIC, SMALL);
      }
      StoreTransaction changes = store.begin();
      changes.recordRedelivery(rich);
      changes.deadLetter(refused, "dead", "refused");
      changes.settle(TOPIC, SUBSCRIPTION, 2);
      changes.settle(TOPIC, OTHER, 3);
      changes.retain(QUEUE, SMALL);
      store.collections().declare("stock");
      changes.put("stock", Bytes.utf8("tea"), Bytes.utf8("41"));
      changes.commit();
    }
    assertThat(faults(disk)).isEmpty();
  }

  private static Message rich() {
    return Message.of(Bytes.EMPTY, Bytes.wrap(new byte[3000]))
        .withIdentity(new MessageIdentity(Bytes.utf8("producer"), 1))
        .expiringAt(Long.MAX_VALUE)
        .inLane(1);
  }

  @Test
  void theLossOfAnyRecordIsNoticedButThatOfAProducerOrAFenceOfDeadLetters() {
    List<String> unnoticed = new ArrayList<>();
    for (byte[] key : keys()) {
      byte[] value = replace(disk, key, null);
      if (faults(disk).isEmpty()) {
        unnoticed.add(KeyText.key(key));
      }
      replace(disk, key, value);
    }
    assertThat(unnoticed)
        .satisfiesExactly(
            first -> assertThat(first).matches("DEAD_LETTER .*/fence"),
            second -> assertThat(second).startsWith("PRODUCER "));
  }

  @Test
  void theLossOfAMessageIsSeenFromEveryRecordThatLeadsToIt() {
    replace(disk, keyOf("ENTRY 1/1/1"), null);
    String message = "message 1/1 of queue://orders";
    assertThat(faults(disk))
        .anyMatch(fault ->
            fault.matches(
                "lane 1 of queue://orders records 1 messages .* contains 0 \\(0 bytes\\)"))
        .anyMatch(
            fault -> fault.equals(message + " is in the identity index but its record is missing"))
        .anyMatch(fault -> fault.equals(message + " has an expiry but its record is missing"))
        .anyMatch(
            fault -> fault.equals(message + " has a redelivery count but its record is missing"))
        .anyMatch(fault -> fault.matches("the chunks of body .* belong to no message"));
  }

  @Test
  void aChunkWithoutOwnerIsNoticedWhateverItsId() {
    for (long id : new long[] {0, -1, 77}) {
      byte[] key = Keys.chunk(id, 0);
      replace(disk, key, new ChunkRecord(Bytes.utf8("orphan")).toBytes(key));
      assertThat(faults(disk)).contains("the chunks of body " + id + " belong to no message");
      replace(disk, key, null);
    }
  }

  @Test
  void anItemMoreOrLessThanIsCountedIsNoticed() {
    byte[] tea = keyOf("ITEM 1/746561");
    byte[] value = replace(disk, tea, null);
    assertThat(faults(disk))
        .containsExactly("collection stock records 1 items (5 bytes) but contains 0 (0 bytes)");
    replace(disk, tea, value);
    replace(disk, keyOf("COLLECTION 1"), null);
    assertThat(faults(disk))
        .contains(
            "item 746561 of collection 1 belongs to no collection",
            "the fence of collection 1 belongs to no collection");
  }

  @Test
  void aBrokenSealIsNamedAndTheOthersAreCheckedAllTheSame() {
    replace(disk, keyOf("ENTRY 1/1/1"), new byte[] {1, 2, 3, 4, 5});
    assertThat(faults(disk))
        .anyMatch(
            fault -> fault.equals("the checksum of message 1/1 of queue://orders does not match"))
        .anyMatch(fault -> fault.startsWith("lane 1 of queue://orders records 1 messages"));
  }

  @Test
  void anIdentityThatPointsToAnotherMessageIsNoticed() {
    byte[] identity =
        keys().stream()
            .filter(key -> KeyText.key(key).startsWith("IDENTITY"))
            .findFirst()
            .orElseThrow();
    replace(disk, identity, new IdentityRecord(0, 2).toBytes(identity));

    assertThat(faults(disk))
        .contains(
            "the identity index does not point back to message 1/1 of queue://orders (id producer:1)");
  }

  @Test
  void anIntactStoreNeedsNoLookupPerMessage() {
    int messages = 2_000;
    try (MessageStore store = MemoryStores.open(disk, SmallStore.options(InstantSource.system()))) {
      for (int number = 2; number < messages; number++) {
        put(store, QUEUE, rich().withIdentity(MessageIdentity.of("producer", number)));
      }
    }
    List<String> calls = new ArrayList<>();
    List<Long> progress = new ArrayList<>();
    try (Engine engine = MemoryEngine.open(disk)) {
      InvocationHandler counting =
          (proxy, method, arguments) -> {
            calls.add(method.getName());
            return method.invoke(engine, arguments);
          };
      Engine counted =
          (Engine)
              Proxy.newProxyInstance(
                  Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, counting);

      assertThat(StoreCheck.faults(counted, (phase, done, total) -> progress.add(done))).isEmpty();
    }
    assertThat(calls).hasSizeLessThan(100);
    assertThat(progress).anyMatch(done -> done > messages * 3_000L / 2);
  }

  private byte[] keyOf(String text) {
    return keys().stream().filter(key -> KeyText.key(key).equals(text)).findFirst().orElseThrow();
  }

  private List<byte[]> keys() {
    List<byte[]> keys = new ArrayList<>();
    try (Engine engine = MemoryEngine.open(disk)) {
      engine.scan(KeyRange.closedOpen(new byte[0], new byte[] {-1}), (key, value) -> keys.add(key));
    }
    return keys;
  }
}
