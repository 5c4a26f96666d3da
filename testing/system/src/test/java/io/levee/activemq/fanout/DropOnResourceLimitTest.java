package io.levee.activemq.fanout;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.Tasks.inBackground;
import static io.levee.Tasks.until;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.TransactedClient;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQMessageProducer;
import org.apache.activemq.AsyncCallback;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full queue of a virtual topic with {@code dropOnResourceLimit} loses only its own copy. */
@Timeout(120)
final class DropOnResourceLimitTest extends FanOutCase {

  private static final long TIMEOUT_MILLIS = 30;
  private static final ActiveMQQueue COMPOSITE = new ActiveMQQueue("composite");

  @BeforeEach
  void allowDropping() {
    virtualTopic.setDropOnResourceLimit(true);
    virtuals.add(compositeQueue(COMPOSITE.getPhysicalName(), List.of(VIRTUAL, QUEUE)));
  }

  private Destination startWithFullQueue(long timeoutMillis) throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(timeoutMillis);
    startWithQueues();
    return fill(OTHER);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, true"})
  void everyPublisherReachesTheHealthyQueue(boolean atOnce, boolean concurrentAndTransacted)
      throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpace(atOnce);
    virtualTopic.setConcurrentSend(concurrentAndTransacted);
    virtualTopic.setTransactedSend(concurrentAndTransacted);
    Destination full = startWithFullQueue(atOnce ? 0 : TIMEOUT_MILLIS);
    int sent = 0;

    for (Publisher publisher : Publisher.values()) {
      sent++;
      publish(publisher);

      assertThat(stored(HEALTHY)).as("%s", publisher).isEqualTo(sent);
      assertThat(stored(OTHER)).as("%s", publisher).isZero();
    }
    full.getMemoryUsage().setLimit(1 << 20);
    publish(Publisher.OPENWIRE);
    assertThat(drain(broker, OTHER)).containsExactly("m");
    assertThat(enqueued(HEALTHY)).isEqualTo(sent + 1);
  }

  @Test
  void aQueueThatFindsRoomInTimeGetsItsCopy() throws Exception {
    Destination full = startWithFullQueue(60_000);
    Future<Void> send = inBackground(() -> publish(Publisher.OPENWIRE));
    until(() -> blockedSends(full) == 1);

    full.getMemoryUsage().setLimit(1 << 20);

    send.get(60, SECONDS);
    assertThat(List.of(stored(HEALTHY), stored(OTHER))).containsExactly(1, 1);
  }

  @Test
  void aTargetThatMayNotDropStillFailsTheWholeSend() throws Exception {
    startWithFullQueue(TIMEOUT_MILLIS);
    Session session = session();
    send(session, COMPOSITE, "kept");
    fill(QUEUE);

    assertThatThrownBy(() -> send(session, COMPOSITE, "refused"))
        .isInstanceOf(ResourceAllocationException.class);

    assertThat(List.of(stored(HEALTHY), stored(OTHER), stored(QUEUE))).containsExactly(1, 0, 1);
  }

  @Test
  void withoutTheSettingATimeoutFailsTheSendAndItsTransaction() throws Exception {
    virtualTopic.setDropOnResourceLimit(false);
    startWithFullQueue(TIMEOUT_MILLIS);
    TransactedClient client = begin(TransactedClient.Kind.LOCAL);
    client.connection.setAlwaysSyncSend(true);

    for (Session session : List.of(session(), client.session)) {
      assertThatThrownBy(() -> send(session, VIRTUAL, "refused"))
          .isInstanceOf(ResourceAllocationException.class);
    }

    assertThatThrownBy(client::commit).isInstanceOf(TransactionRolledBackException.class);
    assertThat(stored(HEALTHY)).isZero();
  }

  @Test
  void aQueueThatFailsAtOnceIsAlsoLeftOutAfterAWaitForAnother() throws Exception {
    policy(OTHER).setSendFailIfNoSpace(true);
    startWithFullQueue(0);
    Destination blocking = fill(HEALTHY);
    Future<Void> send = inBackground(() -> publish(Publisher.OPENWIRE));
    until(() -> blockedSends(blocking) == 1);

    blocking.getMemoryUsage().setLimit(1 << 20);

    send.get(60, SECONDS);
    assertThat(List.of(stored(HEALTHY), stored(OTHER))).containsExactly(1, 0);
  }

  /** The queue counts each send that it postpones, and does not count it down at a timeout. */
  @Test
  void overlappingSendsWaitTogether() throws Exception {
    policy(OTHER).setSendFailIfNoSpaceAfterTimeout(200);
    Destination full = startWithFullQueue(0);
    Session session = session();
    ActiveMQMessageProducer producer = (ActiveMQMessageProducer) session.createProducer(VIRTUAL);
    List<String> replies = new CopyOnWriteArrayList<>();
    List<String> texts = IntStream.range(0, 40).mapToObj(i -> "m" + i).toList();

    for (String text : texts) {
      producer.send(session.createTextMessage(text), noting(text, replies));
    }

    until(() -> replies.size() == texts.size());
    assertThat(replies).containsExactlyInAnyOrderElementsOf(texts);
    assertThat(drain(broker, HEALTHY)).isEqualTo(texts);
    assertThat(stored(OTHER)).isZero();
    assertThat(blockedSends(full)).isLessThan(20);
  }

  private static AsyncCallback noting(String text, List<String> replies) {
    return new AsyncCallback() {
      @Override
      public void onSuccess() {
        replies.add(text);
      }

      @Override
      public void onException(JMSException failure) {
        replies.add(failure.toString());
      }
    };
  }
}
