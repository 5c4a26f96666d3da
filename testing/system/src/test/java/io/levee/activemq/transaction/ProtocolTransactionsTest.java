package io.levee.activemq.transaction;

import static io.levee.Jms.started;
import static io.levee.activemq.AdapterInternals.handle;
import static io.levee.system.Setups.defaultPolicy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.Stomp;
import io.levee.activemq.FaultCase;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.activemq.usage.MemoryUsage;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** AMQP and STOMP clients commit without waiting for their sends, and get all or nothing. */
@Timeout(120)
final class ProtocolTransactionsTest extends FaultCase {

  private static final ActiveMQQueue FULL = new ActiveMQQueue("full");
  private static final String TOO_LARGE = "x".repeat(20_000);

  private TransportConnector amqp;
  private TransportConnector stomp;
  private MemoryUsage memory;

  @BeforeEach
  void startWithAFullQueue() throws Exception {
    adapter.setMaxMessageSize("10kb");
    PolicyEntry limited = defaultPolicy(broker);
    limited.setMemoryLimit(1 << 20);
    amqp = broker.addConnector("amqp://127.0.0.1:0?transport.transformer=jms");
    stomp = broker.addConnector("stomp://127.0.0.1:0");
    start();
    memory = broker.getDestination(FULL).getMemoryUsage();
    memory.increaseUsage(memory.getLimit());
  }

  private void assertStored(int inEachQueue) throws Exception {
    assertThat(adapter.createQueueMessageStore(QUEUE).getMessageCount()).isEqualTo(inEachQueue);
    assertThat(adapter.createQueueMessageStore(FULL).getMessageCount()).isEqualTo(inEachQueue);
    assertThat(handle(adapter).transactions().toString()).startsWith("open transactions: []");
  }

  private Connection amqp(String options) throws Exception {
    String url = "amqp://127.0.0.1:" + amqp.getConnectUri().getPort() + options;
    return started(new JmsConnectionFactory(url).createConnection());
  }

  private static void sendTo(Session session, ActiveMQQueue queue, String text) throws Exception {
    MessageProducer producer = session.createProducer(session.createQueue(queue.getQueueName()));
    producer.send(session.createTextMessage(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?jms.presettlePolicy.presettleTransactedProducers=true"})
  void anAmqpCommitFailsAfterARefusedSend(String options) throws Exception {
    try (Connection client = amqp(options)) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      sendTo(session, QUEUE, "rolled back");
      sendTo(session, QUEUE, TOO_LARGE);
      assertThatThrownBy(session::commit)
          .isInstanceOf(TransactionRolledBackException.class)
          .hasMessageContaining("MESSAGE_TOO_LARGE");
      sendTo(session, QUEUE, "next");
      session.commit();
    }
    assertThat(drain()).containsExactly("next");
  }

  @Test
  void anAmqpCommitFailsAfterASendThatTheBrokerRefused() throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    try (Connection client = amqp("")) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      sendTo(session, QUEUE, "rolled back");
      sendTo(session, FULL, "refused");
      assertThatThrownBy(session::commit)
          .isInstanceOf(TransactionRolledBackException.class)
          .hasMessageContaining("Memory Limit");
      assertStored(0);
    }
  }

  private static void receiveBoth(MessageConsumer consumer, boolean redelivered) throws Exception {
    for (String text : List.of("first", "second")) {
      Message message = consumer.receive(60_000);
      assertThat(message.getBody(String.class)).isEqualTo(text);
      assertThat(message.getJMSRedelivered()).isEqualTo(redelivered);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedAmqpCommitRedeliversWhatItConsumedOnce(boolean durable) throws Exception {
    try (Connection client = amqp("?jms.clientID=reader")) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      Topic topic = session.createTopic("news");
      Destination input = durable ? topic : session.createQueue("input");
      MessageConsumer consumer =
          durable ? session.createDurableSubscriber(topic, "all") : session.createConsumer(input);
      MessageProducer producer = session.createProducer(input);
      producer.send(session.createTextMessage("first"));
      producer.send(session.createTextMessage("second"));
      session.commit();

      receiveBoth(consumer, false);
      sendTo(session, QUEUE, TOO_LARGE);
      assertThatThrownBy(session::commit).isInstanceOf(TransactionRolledBackException.class);
      receiveBoth(consumer, true);
      session.rollback(); // the connector redelivers these itself
      receiveBoth(consumer, true);
      producer.send(session.createTextMessage("last"));
      session.commit();

      assertThat(consumer.receive(60_000).getBody(String.class)).isEqualTo("last");
    }
  }

  @Test
  void anAmqpCommitWaitsForAPostponedSend() throws Exception {
    try (Connection client = amqp("")) {
      Session session = client.createSession(Session.SESSION_TRANSACTED);
      sendTo(session, QUEUE, "accepted");
      sendTo(session, FULL, "postponed");
      CompletableFuture<Void> freed = FlowControl.freeWhenAwaited(memory);
      session.commit();
      assertStored(1);
      freed.join();
    }
  }

  /** Sends a whole transaction before it reads a frame, and returns the reply to the commit. */
  private StompFrame commitOverStomp(String textForFullQueue, boolean receipts) throws Exception {
    try (Stomp client = new Stomp(stomp.getConnectUri().getPort())) {
      client.begin("tx");
      client.send("/queue/orders", "accepted", "tx", headers(receipts));
      client.send("/queue/full", textForFullQueue, "tx", headers(receipts));
      return commit(client, "tx");
    }
  }

  private static StompFrame commit(StompConnection client, String transaction) throws Exception {
    client.sendFrame("COMMIT\ntransaction:" + transaction + "\nreceipt:commit\n\n\0");
    StompFrame reply;
    do {
      reply = client.receive(60_000);
    } while (!"commit".equals(reply.getHeaders().get("receipt-id")));
    return reply;
  }

  @ParameterizedTest
  @CsvSource({
    "stomp, SEND, persistent:true",
    "stomp, SEND, destination:/queue/orders amq-msg-type:unknown",
    "stomp, ACK, message-id:unknown",
    "stomp+nio, SEND, persistent:true",
    "auto, SEND, persistent:true"
  })
  void aFrameThatTheStompConnectorRejectsFailsOnlyItsTransaction(
      String scheme, String action, String headers) throws Exception {
    TransportConnector connector = broker.addConnector(scheme + "://127.0.0.1:0");
    broker.startTransportConnector(connector);
    try (Stomp client = new Stomp(connector.getConnectUri().getPort())) {
      client.begin("tx");
      client.begin("other");
      client.send("/queue/orders", "rolled back", "tx", headers(false));
      client.send("/queue/orders", "other", "other", headers(false));
      client.sendFrame(action + "\ntransaction:tx\n" + headers.replace(' ', '\n') + "\n\n\0");
      assertThat(client.receive(60_000).getAction()).isEqualTo("ERROR");

      StompFrame reply = commit(client, "tx");

      assertThat(reply.getAction()).isEqualTo("ERROR");
      assertThat(reply.getHeaders().get("message")).contains("rolled back", "was rejected");
      assertThat(commit(client, "other").getAction()).isEqualTo("RECEIPT");
      client.begin("tx");
      client.send("/queue/orders", "again", "tx", headers(false));
      assertThat(commit(client, "tx").getAction()).isEqualTo("RECEIPT");
    }
    assertThat(drain()).containsExactly("other", "again");
  }

  @SuppressWarnings("NonApiType") // the STOMP client wants this type
  private static HashMap<String, String> headers(boolean receipt) {
    HashMap<String, String> headers = new HashMap<>(Map.of("persistent", "true"));
    if (receipt) {
      headers.put("receipt", "send");
    }
    return headers;
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void aStompCommitFailsAfterARefusedSend(boolean receipts, boolean full) throws Exception {
    CompletableFuture<Void> freed =
        full ? FlowControl.freeWhenAwaited(memory) : FlowControl.freeWhen(() -> true, memory);
    if (!full) {
      freed.join();
    }
    StompFrame reply = commitOverStomp(TOO_LARGE, receipts);
    freed.join();
    assertThat(reply.getAction()).isEqualTo("ERROR");
    assertThat(reply.getHeaders().get("message")).contains("rolled back: MESSAGE_TOO_LARGE");
    assertStored(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStompCommitWaitsForAFullQueue(boolean receipts) throws Exception {
    CompletableFuture<Void> freed = FlowControl.freeWhenAwaited(memory);
    assertThat(commitOverStomp("postponed", receipts).getAction()).isEqualTo("RECEIPT");
    assertStored(1);
    freed.join();
  }
}
