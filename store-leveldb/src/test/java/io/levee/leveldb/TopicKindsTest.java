package io.levee.leveldb;

import static io.levee.testkit.contract.ErrorCodes.assertCode;

import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreException.Code;
import io.levee.store.Subscriptions.Start;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.testkit.MemoryDisk;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Using one kind of topic as the other gives an error that explains the difference. */
final class TopicKindsTest {

  private static final Destination NEWS = Destination.topic("news");

  @AutoClose
  private final MessageStore store =
      MemoryStores.open(new MemoryDisk(), StoreOptions.DEFAULT.withDiskReserveBytes(0));

  @Test
  void aJmsTopicUsedAsALogTopic() {
    store.declare(NEWS);
    List<ThrowingCallable> calls =
        List.of(
            () -> store.topics().get("news").info(),
            () -> store.transact(tx -> tx.append("news", List.of(TopicMessage.of(Bytes.EMPTY)))));

    for (ThrowingCallable call : calls) {
      assertRefused(
          call, Code.NOT_A_TOPIC, "news is a JMS topic, not a log topic. A JMS topic keeps");
    }
  }

  @Test
  void aLogTopicUsedAsAJmsTopic() {
    store.topics().create("news", TopicOptions.KEEP_ALL);
    List<ThrowingCallable> calls =
        List.of(
            () -> store.browse(NEWS, PageRequest.first(1)),
            () ->
                store
                    .subscriptions()
                    .subscribe(NEWS, Bytes.utf8("ann"), Bytes.EMPTY, Start.AT_FIRST),
            () ->
                store.transact(tx -> {
                  tx.enqueue(NEWS, Message.of(Bytes.EMPTY, Bytes.EMPTY));
                  return tx;
                }));

    for (ThrowingCallable call : calls) {
      assertRefused(
          call,
          Code.UNKNOWN_DESTINATION,
          "news is a log topic, not a JMS topic. A JMS topic keeps");
    }
  }

  @Test
  void aQueueAndALogTopicAreToldApartToo() {
    store.declare(Destination.queue("jobs"));
    store.topics().create("events", TopicOptions.KEEP_ALL);

    assertRefused(() -> store.topics().get("jobs").info(), Code.NOT_A_TOPIC, "jobs is a queue");
    assertRefused(
        () -> store.browse(Destination.queue("events"), PageRequest.first(1)),
        Code.UNKNOWN_DESTINATION,
        "events is a log topic");
    assertRefused(() -> store.topics().get("other").info(), Code.NOT_A_TOPIC, "Create it first.");
  }

  private static void assertRefused(ThrowingCallable call, Code code, String text) {
    assertCode(code, call).hasMessageContaining(text);
  }
}
