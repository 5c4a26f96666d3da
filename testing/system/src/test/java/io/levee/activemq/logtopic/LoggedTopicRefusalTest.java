package io.levee.activemq.logtopic;

import static io.levee.Branches.prepareBranch;
import static io.levee.Branches.xid;
import static io.levee.BrokerSetups.logPolicy;
import static io.levee.BrokerSetups.policyOf;
import static io.levee.Jms.receive;
import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.FailoverCase;
import io.levee.activemq.ReplayCase;
import io.levee.activemq.TopicLogPolicy;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A send that the topic refuses is not logged, and one that the log refuses is not stored. */
final class LoggedTopicRefusalTest extends ReplayCase {

  @Override
  public void configure(BrokerService toBeStarted) {
    TopicLogPolicy small = logPolicy(TOPIC);
    small.setRetainBytes("64kb");
    plugin.setPolicies(List.of(small));
    PolicyEntry validating = policyOf(toBeStarted, new ActiveMQTopic(TOPIC));
    validating.setMessageInterceptorStrategy((producer, message) -> {
      if (message.getType() != null) {
        throw new MessageFormatRuntimeException("unknown type");
      }
    });
  }

  private static void sendAroundARefusal(Session sender) throws JMSException {
    send(sender, TOPIC, "before");
    TextMessage invalid = sender.createTextMessage("invalid");
    invalid.setJMSType("other");
    assertThatThrownBy(() -> sender.createProducer(new ActiveMQTopic(TOPIC)).send(invalid))
        .hasMessageContaining("unknown type");
    send(sender, TOPIC, "after");
  }

  @ParameterizedTest
  @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
  void whatAnInterceptorRefusesIsNotLogged(int mode) throws Exception {
    try (Connection client = connect("?jms.alwaysSyncSend=true")) {
      Session sender = client.createSession(mode == Session.SESSION_TRANSACTED, mode);
      sendAroundARefusal(sender);
      if (sender.getTransacted()) {
        sender.commit();
      }
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("before", "after");
  }

  @Test
  void anXaBranchCommitsWithoutItsRefusedSend() throws Exception {
    try (XAConnection client =
        new ActiveMQXAConnectionFactory(uri() + "?jms.alwaysSyncSend=true").createXAConnection()) {
      XASession sender = client.createXASession();
      XAResource resource = sender.getXAResource();
      prepareBranch(resource, xid(1), () -> sendAroundARefusal(sender));
      resource.commit(xid(1), false);
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("before", "after");
  }

  private MemoryUsage fillMemory() throws Exception {
    MemoryUsage memory = broker.getDestination(new ActiveMQTopic(TOPIC)).getMemoryUsage();
    memory.setLimit(1 << 20);
    memory.increaseUsage(memory.getLimit());
    return memory;
  }

  @Test
  void aSendThatTimesOutInFlowControlIsNotLogged() throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(1);
    MemoryUsage memory = fillMemory();
    try (Connection client = connect("?jms.useAsyncSend=true")) {
      CompletableFuture<JMSException> refusal = new CompletableFuture<>();
      client.setExceptionListener(refusal::complete);
      send(client.createSession(false, Session.AUTO_ACKNOWLEDGE), TOPIC, "refused");
      assertThat(refusal.get(60, TimeUnit.SECONDS)).isInstanceOf(ResourceAllocationException.class);
    }
    memory.decreaseUsage(memory.getLimit());
    assertThat(receiveAll(replay(FROM_BEGINNING))).isEmpty();
  }

  @Test
  void aPostponedSendIsLoggedOnlyWhenItIsAccepted() throws Exception {
    MemoryUsage memory = fillMemory();
    try (Connection client = connect("?jms.useAsyncSend=true&jms.producerWindowSize=100000")) {
      Session sender = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
      send(sender, TOPIC, "postponed");
      // This request is answered after the broker has handled the send.
      MessageConsumer fromNow =
          sender.createConsumer(new ActiveMQTopic(TOPIC), "levee_from = 'end'");
      memory.decreaseUsage(memory.getLimit());
      assertThat(receive(fromNow, 1)).containsExactly("postponed");
    }
  }

  @Test
  void theRefusalOfAPostponedSendReachesTheListener() throws Exception {
    MemoryUsage memory = fillMemory();
    try (Connection client = connect("?jms.useAsyncSend=true&jms.producerWindowSize=100000")) {
      CompletableFuture<JMSException> refusal = new CompletableFuture<>();
      client.setExceptionListener(refusal::complete);
      send(client.createSession(false, Session.AUTO_ACKNOWLEDGE), TOPIC, "postponed");
      FailoverCase.roundTrip(client);
      handle(adapter).gate().run(store -> store.topics().drop("topic://" + TOPIC));
      memory.decreaseUsage(memory.getLimit());
      assertThat(refusal.get(60, TimeUnit.SECONDS)).hasMessageContaining("NOT_A_TOPIC");
    }
  }

  @Test
  void whatTheLogRefusesReachesNoSubscriber() throws Exception {
    try (Connection client = connect("?jms.clientID=reader")) {
      Session own = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageConsumer live = own.createConsumer(new ActiveMQTopic(TOPIC));
      own.createDurableSubscriber(new ActiveMQTopic(TOPIC), "durable").close();
      assertThatThrownBy(() -> send("x".repeat(100_000)))
          .hasMessageContaining("TOPIC_MESSAGE_TOO_LARGE");
      send("small");
      assertThat(receive(live, 1)).containsExactly("small");
      assertThat(receive(own.createDurableSubscriber(new ActiveMQTopic(TOPIC), "durable"), 1))
          .containsExactly("small");
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("small");
  }
}
