package io.levee.activemq.queue;

import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.broker.region.Queue;
import org.junit.jupiter.api.Test;

/** More groups than the 1,024 that ActiveMQ remembers. */
final class GroupOwnersTest extends LookaheadCase {

  private void sendGroups(int from, int to, IntUnaryOperator group) throws JMSException {
    send(
        "any",
        from,
        to,
        (number, message, _) ->
            message.setStringProperty("JMSXGroupID", "g" + group.applyAsInt(number)));
  }

  /** The default prefetch of two consumers is enough to hold that many. */
  @Test
  void aGroupWithUnacknowledgedMessagesKeepsItsOwner() throws Exception {
    broker = TestBroker.levee(directory);
    broker.start();
    int groups = 1_301;
    List<ActiveMQMessageConsumer> consumers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      consumers.add(
          (ActiveMQMessageConsumer)
              session(1_000, Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE));
    }

    sendGroups(0, 2 * groups, number -> number % groups);

    until(() ->
        consumers.stream().mapToInt(ActiveMQMessageConsumer::getMessageSize).sum() == 2 * groups);
    List<String> owned = new ArrayList<>();
    for (MessageConsumer consumer : consumers) {
      List<String> own = new ArrayList<>();
      for (Message message; (message = consumer.receiveNoWait()) != null; ) {
        own.add(message.getStringProperty("JMSXGroupID"));
      }
      owned.addAll(own.stream().distinct().toList());
    }
    assertThat(owned.size()).as("pairs of a group and a consumer").isEqualTo(groups);
  }

  @Test
  void aSmallerCacheForgetsBusyGroupsAsConfigured() throws Exception {
    start(policy -> policy.setMessageGroupMapFactoryType("cached?cacheSize=3"));
    ActiveMQMessageConsumer consumer = (ActiveMQMessageConsumer) consumer(10, null);

    sendGroups(0, 10, number -> number);

    until(() -> consumer.getMessageSize() == 10);
    assertThat(queue().getMessageGroupOwners().getGroups()).containsOnlyKeys("g7", "g8", "g9");
  }

  @Test
  void finishedGroupsAreForgottenAndAStalledOneIsKept() throws Exception {
    start();
    MessageConsumer stalled = consumer(1, null);
    sendGroups(0, 1, _ -> 0);
    until(() -> ((ActiveMQMessageConsumer) stalled).getMessageSize() == 1);
    MessageConsumer busy = consumer(50, null);

    sendGroups(1, 4_000, number -> number);
    expect(busy, 1, 4_000);
    sendGroups(4_000, 4_002, number -> number - 4_000);

    expect(busy, 4_001, 4_002);
    assertThat(List.of(receive(stalled), receive(stalled))).containsExactly(0, 4_000);
    Queue queue = queue();
    int remembered = queue.getMessageGroupOwners().getGroups().size();
    assertThat(remembered).isBetween(1_024, 1_300);
    assertThat(
            queue.getConsumers().stream()
                .mapToLong(each -> each.getConsumerInfo().getAssignedGroupCount(QUEUE))
                .sum())
        .isEqualTo(remembered);
  }
}
