package io.levee.activemq.logtopic;

import static io.levee.Jms.nextMessage;
import static io.levee.Jms.started;
import static io.levee.Tasks.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.levee.BrokerSetups;
import io.levee.activemq.ReplayCase;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.store.topic.TopicInfo;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large transactions on a logged topic, in a broker process with a 256 MiB heap. */
@Tag("slow")
final class LoggedTopicSmallHeapTest {

  private static final ActiveMQTopic TOPIC = new ActiveMQTopic(ReplayCase.TOPIC);
  private static final int BODY_BYTES = 50_000;

  @TempDir private Path directory;
  private TestBroker broker;
  private String uri;

  private void start() throws Exception {
    broker = BrokerSetups.killable(directory, "-Xmx256m").start();
    uri = broker.url() + "?jms.prefetchPolicy.all=20";
  }

  @AfterEach
  void kill() {
    broker.close();
  }

  private Session session(int mode) throws JMSException {
    return started(uri).createSession(mode == Session.SESSION_TRANSACTED, mode);
  }

  private static byte[] body(int number, int size) {
    byte[] body = new byte[size];
    new SplittableRandom(number).nextBytes(body);
    return body;
  }

  private static void send(Session session, int count, int size) throws JMSException {
    MessageProducer producer = session.createProducer(TOPIC);
    for (int number = 0; number < count; number++) {
      BytesMessage message = session.createBytesMessage();
      message.writeBytes(body(number, size));
      producer.send(message);
    }
  }

  private MessageConsumer replay() throws JMSException {
    return session(Session.AUTO_ACKNOWLEDGE).createConsumer(TOPIC, ReplayCase.FROM_BEGINNING);
  }

  /** Replays the whole log, then checks in the store that there is nothing else. */
  private void assertLogHolds(int count, int size) throws JMSException {
    MessageConsumer consumer = replay();
    for (int number = 0; number < count; number++) {
      BytesMessage message = (BytesMessage) nextMessage(consumer);
      byte[] body = new byte[(int) message.getBodyLength()];
      message.readBytes(body);
      assertThat(Arrays.mismatch(body, body(number, size))).as("message %d", number).isEqualTo(-1);
    }
    assertStoreHolds(count);
  }

  private void assertStoreHolds(int count) {
    kill();
    try (MessageStore store =
        LevelDbMessageStore.open(directory.resolve("levee/store"), StoreOptions.DEFAULT)) {
      assertThat(store.topics().list()).extracting(TopicInfo::count).containsExactly((long) count);
    }
  }

  @Test
  void aTransactionOf120MegabytesCommits() throws Exception {
    start();
    Session sender = session(Session.SESSION_TRANSACTED);
    send(sender, 2_400, BODY_BYTES);
    sender.commit();
    assertLogHolds(2_400, BODY_BYTES);
  }

  @Test
  void aKillCompletesACommittedTransactionAndDropsAnOpenOne() throws Exception {
    start();
    Session open = session(Session.SESSION_TRANSACTED);
    send(open, 200, BODY_BYTES);
    open.createTemporaryQueue(); // answered after the sends
    Session sender = session(Session.SESSION_TRANSACTED);
    send(sender, 1_200, BODY_BYTES);
    MessageConsumer witness = replay();
    Future<Void> commit = inBackground(sender::commit);
    assertThat(witness.receive(60_000)).as("first message of the commit").isNotNull();
    kill(); // usually while the rest is being published
    await().atMost(Duration.ofMinutes(1)).until(commit::isDone);
    start();
    assertLogHolds(1_200, BODY_BYTES);
  }

  @Test
  void messagesOfAnEighthOfTheHeapCommitDespiteTheGarbageOfEarlierOnes() throws Exception {
    start();
    send(session(Session.AUTO_ACKNOWLEDGE), 2, 32 << 20);
    Session sender = session(Session.SESSION_TRANSACTED);
    send(sender, 1, BODY_BYTES);
    send(sender, 1, 32 << 20);
    sender.commit();
    assertStoreHolds(4);
  }

  @Test
  void aMessageTooLargeForTheHeapIsRefusedAndTheBrokerKeepsRunning() throws Exception {
    start();
    Session sender = session(Session.SESSION_TRANSACTED);
    send(sender, 1, 50_000_000);
    assertThatThrownBy(sender::commit).hasMessageContaining("-Xmx");
    send(sender, 5, 24_000_000);
    assertThatThrownBy(sender::commit).hasMessageContaining("-Xmx");
    send(sender, 12, 10_000_000);
    sender.commit();
    assertLogHolds(12, 10_000_000);
  }
}
