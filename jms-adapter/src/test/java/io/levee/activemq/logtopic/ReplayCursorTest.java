package io.levee.activemq.logtopic;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.topic.Seek;
import io.levee.store.topic.StoredTopicMessage;
import io.levee.store.topic.TopicPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SessionId;
import org.junit.jupiter.api.Test;

/** How far a consumer has come, whatever it acknowledges and whatever it did not want. */
final class ReplayCursorTest {

  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");

  private final SavedPosition log = new SavedPosition();

  /** A log that ends with position 7, and the position of one consumer. */
  private static final class SavedPosition implements MessageLog {
    private OptionalLong position = OptionalLong.empty();

    @Override
    public OptionalLong savedPosition(ActiveMQDestination topic, String consumer) {
      return position;
    }

    @Override
    public void savePosition(ActiveMQDestination topic, String consumer, long position) {
      this.position = OptionalLong.of(position);
    }

    @Override
    public void forgetPosition(ActiveMQDestination topic, String consumer) {
      position = OptionalLong.empty();
    }

    @Override
    public TopicPage read(ActiveMQDestination topic, Seek after, int limit) {
      return new TopicPage(List.of(), 0, Seek.after(7));
    }

    @Override
    public List<ActiveMQDestination> topics() {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<String> savedConsumers(ActiveMQDestination topic) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean keeps(ActiveMQDestination topic) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void open(ActiveMQDestination topic) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> append(Message message) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Message restore(StoredTopicMessage stored) {
      throw new UnsupportedOperationException();
    }
  }

  private ReplayCursor cursor(Seek asked) throws IOException {
    return new ReplayCursor(log, NEWS, "consumer", asked);
  }

  @Test
  void whoLosesItsConnectionOnceMoreHasAllTheTimeOnceMore() {
    List<Runnable> due = new ArrayList<>();
    ReplayingConsumers consumers = new ReplayingConsumers(due::add);
    ConsumerId id = new ConsumerId(new SessionId(new ConnectionId("lost"), 1), 1);
    log.savePosition(NEWS, id.toString(), 5);
    consumers.awaitBack(log, NEWS, id.toString());
    consumers.add(id, new ReplayingConsumer(Seek.end()));
    consumers.remove(id);
    consumers.awaitBack(log, NEWS, id.toString());

    due.get(0).run();
    assertThat(log.position).hasValue(5);
    due.get(1).run();
    assertThat(log.position).isEmpty();
  }

  private void assertStored(ReplayCursor cursor, long position) throws IOException {
    cursor.store();
    assertThat(log.position).hasValue(position);
  }

  @Test
  void itIsBeforeTheFirstMessageThatIsNotAcknowledged() throws IOException {
    ReplayCursor cursor = cursor(Seek.beginning());
    for (long position = 3; position <= 9; position++) {
      cursor.come(position, position != 5);
    }
    cursor.store();
    assertThat(log.position).as("nothing was acknowledged").isEmpty();
    cursor.take(6);
    cursor.store();
    assertThat(log.position).as("only one in the middle was").isEmpty();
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
    assertThat(log.position).hasValue(7);
    log.position = OptionalLong.of(5);
    assertThat(cursor(Seek.end()).next()).isEqualTo(Seek.after(5));
  }

  @Test
  void whatIsForgottenIsNotStoredAgain() throws IOException {
    ReplayCursor cursor = cursor(Seek.end());
    cursor.forget();
    cursor.come(8, false);
    cursor.store();
    assertThat(log.position).isEmpty();
  }
}
