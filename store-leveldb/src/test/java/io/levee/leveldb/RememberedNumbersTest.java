package io.levee.leveldb;

import static io.levee.leveldb.MemoryStores.NO_UPKEEP;
import static io.levee.testkit.contract.Commits.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.engine.Engine;
import io.levee.engine.ForwardingEngine;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import io.levee.store.StoreTransaction.OnDuplicate;
import io.levee.store.topic.ConsumerGroup;
import io.levee.store.topic.Delivery;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.MemoryDisk;
import io.levee.testkit.MemoryEngine;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Numbers by which somebody is recognized, also after others had their turn. */
class RememberedNumbersTest {

  private static final Destination ORDERS = Destination.queue("orders");

  private final MemoryDisk disk = new MemoryDisk();

  private LevelDbMessageStore open() {
    return open(MemoryEngine.open(disk));
  }

  private static LevelDbMessageStore open(Engine engine) {
    return LevelDbMessageStore.open(engine, NO_UPKEEP.withMaxProducers(2));
  }

  private static Position send(LevelDbMessageStore store, String producer, long sequence) {
    StoreTransaction send = store.begin();
    Message message = Message.of(Bytes.EMPTY, Bytes.EMPTY);
    send.enqueue(ORDERS, message.withIdentity(MessageIdentity.of(producer, sequence)));
    return send.commit().outcomes().get(0).position().orElseThrow();
  }

  /** Its connection may break before it has the answer, and it sends the last message again. */
  @Test
  void whatAProducerSentLastIsKnownAlsoWhenItHadBeenForgotten() {
    try (LevelDbMessageStore store = open()) {
      store.declare(ORDERS);
      send(store, "a", 10);
      send(store, "b", 1);
      send(store, "c", 1);
      assertThat(store.lastProducerSequence(Bytes.utf8("a"))).isEmpty();

      Position last = send(store, "a", 11);
      commit(store, tx -> tx.acknowledge(last));

      assertThat(store.lastProducerSequence(Bytes.utf8("a"))).hasValue(11);
    }
  }

  /** LevelDB would walk the tombstones that follow the producer's keys. */
  @Test
  void aForgottenProducersDuplicateIsFoundWithoutAScan() {
    AtomicInteger scans = new AtomicInteger();
    Engine counting =
        new ForwardingEngine(MemoryEngine.open(disk)) {
          @Override
          public boolean scan(KeyRange range, ScanVisitor visitor) {
            scans.incrementAndGet();
            return super.scan(range, visitor);
          }
        };
    try (LevelDbMessageStore store = open(counting)) {
      store.declare(ORDERS);
      Position original = send(store, "a", 10);
      send(store, "b", 1);
      send(store, "c", 1);
      scans.set(0);

      send(store, "new", 1);
      send(store, "a", 9);
      StoreTransaction resend = store.begin();
      Message message = Message.of(Bytes.EMPTY, Bytes.EMPTY);
      resend.enqueue(
          ORDERS, message.withIdentity(MessageIdentity.of("a", 10)), OnDuplicate.KEEP_STORED);

      assertThat(resend.commit().outcomes().getFirst().position()).hasValue(original);
      assertThat(scans).hasValue(0);
    }
  }

  @Test
  void aGroupThatIsMadeAnewAfterAnOpeningIsNotTakenForTheFormer() {
    GroupOptions options = GroupOptions.withAckDeadlineMillis(60_000);
    Delivery former;
    try (LevelDbMessageStore store = open()) {
      Topic topic = store.topics().create("events", TopicOptions.KEEP_ALL);
      topic.append(TopicMessage.of(Bytes.EMPTY));
      former = topic.createGroup("g", options).poll(1).messages().get(0);
      topic.group("g").drop();
    }
    try (LevelDbMessageStore store = open()) {
      ConsumerGroup group = store.topics().get("events").createGroup("g", options);
      Delivery now = group.poll(1).messages().get(0);
      assertThat(group.acknowledge(former)).isFalse();
      assertThat(group.acknowledge(now)).isTrue();
    }
  }
}
