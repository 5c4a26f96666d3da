package io.levee.activemq.destination;

import static io.levee.activemq.StartedAdapter.CONTEXT;
import static io.levee.activemq.StartedAdapter.ack;
import static io.levee.activemq.StartedAdapter.id;
import static io.levee.activemq.StartedAdapter.sendAll;
import static io.levee.activemq.StartedAdapter.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.AdapterCase;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.Test;

/** Late work on a removed destination does not touch a new one of the same name. */
final class RecreatedDestinationTest extends AdapterCase {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");
  private static final ActiveMQTopic NEWS = new ActiveMQTopic("news");

  @Test
  void anOpenTransactionDoesNotSettleAMessageOfTheNewTopic() throws Exception {
    TopicMessageStore old = subscribed(started.topic("news"));
    sendAll(old, 1, 1);
    old.acknowledge(CONTEXT, "client", "reader", id(1), ack(NEWS, id(1), transaction(1)));
    old.removeAllMessages(CONTEXT);
    started.adapter().removeTopicMessageStore(NEWS);
    TopicMessageStore recreated = subscribed(started.topic("news"));
    sendAll(recreated, 2, 2); // gets the sequence that the first message had

    started.adapter().createTransactionStore().commit(transaction(1), false, null, null);

    assertThat(recreated.getMessageCount("client", "reader")).isOne();
    old.deleteSubscription("client", "reader");
    assertThat(recreated.getAllSubscriptions()).hasSize(1);
  }

  /** The broker lists the topics of a wildcard before it subscribes to each. */
  @Test
  void subscribingToARemovedTopicDoesNothing() throws Exception {
    TopicMessageStore old = started.topic("news");
    old.removeAllMessages(CONTEXT);
    started.adapter().removeTopicMessageStore(NEWS);

    subscribed(old);

    assertThat(started.topic("news").getAllSubscriptions()).isEmpty();
  }

  private static TopicMessageStore subscribed(TopicMessageStore topic) throws Exception {
    SubscriptionInfo subscription = new SubscriptionInfo("client", "reader");
    subscription.setDestination(NEWS);
    topic.addSubscription(subscription, false);
    return topic;
  }

  @Test
  void theOldQueueNeitherReadsNorChangesTheNewOne() throws Exception {
    MessageStore old = sendAll(started.queue("orders"), 1, 1);
    old.removeAllMessages(CONTEXT);
    started.adapter().removeQueueMessageStore(ORDERS);
    MessageStore recreated = sendAll(started.queue("orders"), 1, 1);

    assertThat(old.getMessage(id(1))).isNull();
    assertThat(old.getMessageCount()).isZero();
    old.removeMessage(CONTEXT, ack(ORDERS, id(1), null));
    sendAll(old, 2, 3);

    assertThat(recreated.getMessageCount()).isOne();
    assertThat(recreated.getMessage(id(1))).isNotNull();
  }
}
