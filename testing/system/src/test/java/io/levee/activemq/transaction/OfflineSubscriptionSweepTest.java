package io.levee.activemq.transaction;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.Jms.started;
import static io.levee.Jms.startedAs;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Jms;
import io.levee.activemq.XaBrokerCase;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.List;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.SubscriptionInfo;
import org.apache.activemq.store.TopicMessageStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code offlineDurableSubscriberTimeout} meets a subscription that a prepared branch needs. */
final class OfflineSubscriptionSweepTest extends XaBrokerCase {

  private static final ActiveMQTopic PRICES = new ActiveMQTopic("prices");

  @Override
  protected void configure(BrokerService starting) {
    starting.setOfflineDurableSubscriberTimeout(1);
    starting.setOfflineDurableSubscriberTaskSchedule(20);
  }

  @BeforeEach
  void prepareAndGoOffline() throws Exception {
    var factory = new ActiveMQXAConnectionFactory(uri());
    factory.setClientID("client");
    try (var subscriber = factory.createXAConnection();
        Connection plain = started(uri())) {
      subscriber.start();
      var own = subscriber.createXASession();
      MessageConsumer consumer = own.createDurableSubscriber(PRICES, "needed");
      Jms.send(plain.createSession(), PRICES, "held");
      prepareBranch(own.getXAResource(), xid(1), () -> Jms.receive(consumer, 1));
    }
    for (int sweep = 0; sweep < 2; sweep++) { // the second starts after the first has ended
      try (Connection other = startedAs("other", uri())) {
        other.createSession().createDurableSubscriber(PRICES, "unused");
      }
      until(() -> subscriptions().equals(List.of("needed")));
    }
  }

  private List<String> subscriptions() throws Exception {
    var store = (TopicMessageStore) broker.getDestination(PRICES).getMessageStore();
    return Arrays.stream(store.getAllSubscriptions())
        .map(SubscriptionInfo::getSubscriptionName)
        .toList();
  }

  @Test
  void theSubscriptionIsRemovedOnceTheBranchIsComplete() throws Exception {
    resource.commit(xid(1), false);
    until(() -> subscriptions().isEmpty());
  }

  @Test
  void aSubscriberThatComesBackGetsItsMessages() throws Exception {
    try (Connection client = startedAs("client", uri())) {
      Session plain = client.createSession();
      Jms.send(plain, PRICES, "while offline");
      MessageConsumer consumer = plain.createDurableSubscriber(PRICES, "needed");
      assertThat(Jms.receive(consumer, 1)).containsExactly("while offline");
      resource.rollback(xid(1));
      assertThat(Jms.receive(consumer, 1)).containsExactly("held");
      Jms.send(plain, PRICES, "later");
      assertThat(Jms.receive(consumer, 1)).containsExactly("later");
    }
  }
}
