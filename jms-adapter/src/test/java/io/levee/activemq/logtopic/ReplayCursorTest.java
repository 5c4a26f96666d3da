package io.levee.activemq.logtopic;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterCase;
import io.levee.activemq.AdapterInternals;
import io.levee.activemq.destination.StoreHandle;
import io.levee.store.Bytes;
import io.levee.store.CommitDurability;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ConsumerId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How far a consumer has come, whatever it acknowledges and whatever it did not want. */
final class ReplayCursorTest extends AdapterCase {

  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");
  private static final ConsumerId CONSUMER = new ConsumerId("lost:1:1");

  private StoredTopicLog log;

  /** A log that ends with position 7. */
  @BeforeEach
  void openLog() throws IOException {
    StoreHandle handle = AdapterInternals.handle(started.adapter());
    handle.gate().run(store -> store.topics().create("topic://news", TopicOptions.KEEP_ALL));
    log = new StoredTopicLog(handle, null);
    append(7);
  }

  private void append(int count) throws IOException {
    List<TopicMessage> messages = Collections.nCopies(count, TopicMessage.of(Bytes.EMPTY));
    AdapterInternals.handle(started.adapter())
        .gate()
        .run(store ->
            store.topics().get("topic://news").append(messages, CommitDurability.BUFFERED));
  }

  private OptionalLong saved() throws IOException {
    return log.savedPosition(NEWS, CONSUMER.toString());
  }

  private ReplayCursor cursor(Seek asked) throws IOException {
    return new ReplayCursor(log, NEWS, CONSUMER.toString(), asked);
  }

  @Test
  void whoLosesItsConnectionOnceMoreHasAllTheTimeOnceMore() throws IOException {
    List<Runnable> due = new ArrayList<>();
    ReplayingConsumers consumers = new ReplayingConsumers(due::add);

    log.savePosition(NEWS, CONSUMER.toString(), 5);
    consumers.awaitBack(log, NEWS, CONSUMER.toString());
    consumers.add(CONSUMER, new ReplayingConsumer(Seek.end()));
    consumers.remove(CONSUMER);
    consumers.awaitBack(log, NEWS, CONSUMER.toString());

    due.get(0).run();
    assertThat(saved()).hasValue(5);
    due.get(1).run();
    assertThat(saved()).isEmpty();
  }

  private void assertStored(ReplayCursor cursor, long position) throws IOException {
    cursor.store();
    assertThat(saved()).hasValue(position);
  }

  @Test
  void itIsBeforeTheFirstMessageThatIsNotAcknowledged() throws IOException {
    append(3);
    ReplayCursor cursor = cursor(Seek.beginning());
    for (long position = 3; position <= 9; position++) {
      cursor.come(position, position != 5);
    }
    cursor.store();
    assertThat(saved()).as("nothing was acknowledged").isEmpty();
    cursor.take(6);
    cursor.store();
    assertThat(saved()).as("only one in the middle was").isEmpty();
    List.of(3L, 4L).forEach(cursor::take);
    assertStored(cursor, 6);
    List.of(7L, 8L, 9L).forEach(cursor::take);
    assertStored(cursor, 9);
    cursor.come(10, false);
    assertStored(cursor, 10);
  }

  @Test
  void theEndIsWhereItWasAtFirst() throws IOException {
    cursor(Seek.end());
    assertThat(saved()).hasValue(7);
    log.savePosition(NEWS, CONSUMER.toString(), 5);
    assertThat(cursor(Seek.end()).next()).isEqualTo(Seek.after(5));
  }

  @Test
  void whatIsForgottenIsNotStoredAgain() throws IOException {
    ReplayCursor cursor = cursor(Seek.end());
    cursor.forget();
    cursor.come(8, false);
    cursor.store();
    assertThat(saved()).isEmpty();
  }
}
