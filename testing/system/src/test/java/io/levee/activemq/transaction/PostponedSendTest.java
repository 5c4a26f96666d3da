package io.levee.activemq.transaction;

import static io.levee.BrokerSetups.compositeQueue;
import static io.levee.BrokerSetups.setVirtual;
import static io.levee.Jms.receive;
import static io.levee.activemq.AdapterInternals.handle;
import static io.levee.system.Setups.defaultPolicy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.FailoverCase;
import io.levee.activemq.Logged;
import io.levee.activemq.ReplayCase;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.transaction.xa.XAException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.virtual.CompositeQueue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction commits with the sends that flow control has postponed, or not at all. */
@Timeout(120)
final class PostponedSendTest extends ReplayCase {

  private static final ActiveMQQueue FREE = new ActiveMQQueue("free");
  private static final ActiveMQQueue FULL = new ActiveMQQueue("full");
  private static final ActiveMQQueue ALSO_FULL = new ActiveMQQueue("also-full");
  private static final ActiveMQTopic FULL_TOPIC = new ActiveMQTopic("full");
  private static final long MEMORY_LIMIT = 1 << 20;

  private Connection reader;

  @AfterEach
  void closeReader() throws JMSException {
    if (reader != null) {
      reader.close();
    }
  }

  @Override
  public void configure(BrokerService toBeStarted) {
    adapter.setMaxMessageSize("10kb");
    PolicyEntry limited = defaultPolicy(toBeStarted);
    limited.setMemoryLimit(MEMORY_LIMIT);
    limited.setAdvisoryForDelivery(true); // sent after the commit, with the context of the send
    setVirtual(toBeStarted, composite("serial", false), composite("concurrent", true));
  }

  private static CompositeQueue composite(String name, boolean concurrent) {
    CompositeQueue queue = compositeQueue(name, List.of(FULL, FREE, ALSO_FULL));
    queue.setConcurrentSend(concurrent);
    return queue;
  }

  private MemoryUsage fill(ActiveMQDestination destination) throws Exception {
    MemoryUsage memory = broker.getDestination(destination).getMemoryUsage();
    memory.increaseUsage(MEMORY_LIMIT);
    return memory;
  }

  private static void free(MemoryUsage memory) {
    memory.decreaseUsage(MEMORY_LIMIT);
  }

  private TransactedClient withWindow(Kind kind) throws JMSException {
    TransactedClient client = new TransactedClient(uri(), kind);
    client.connection.setProducerWindowSize(1);
    return client;
  }

  /** Returns when the broker has accepted or postponed the send. */
  private static void post(TransactedClient client, ActiveMQDestination to, String text)
      throws Exception {
    client.session.createProducer(to).send(client.session.createTextMessage(text));
    FailoverCase.roundTrip(client.connection);
  }

  private MessageConsumer durable(ActiveMQTopic topic) throws JMSException {
    reader = connect("?jms.clientID=reader");
    return reader
        .createSession(false, Session.AUTO_ACKNOWLEDGE)
        .createDurableSubscriber(topic, "durable");
  }

  private void assertNothingIsStored() throws Exception {
    for (ActiveMQDestination each : List.of(FREE, FULL, ALSO_FULL, FULL_TOPIC)) {
      assertThat(broker.getDestination(each).getMessageStore().getMessageCount()).isZero();
    }
    assertThat(handle(adapter).transactions().toString())
        .isEqualTo("open transactions: [], prepared branches: []");
  }

  private static void assertRolledBack(TransactedClient client, Kind kind, String reason) {
    Throwable failure = catchThrowable(client::commit);
    assertThat(failure).hasMessageContaining(reason);
    if (kind == Kind.LOCAL) {
      assertThat(failure).isInstanceOf(TransactionRolledBackException.class);
    } else {
      assertThat(((XAException) failure).errorCode).isEqualTo(XAException.XA_RBROLLBACK);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theCommitWaitsForPostponedSends(Kind kind) throws Exception {
    MessageConsumer subscriber = durable(FULL_TOPIC);
    try (TransactedClient client = withWindow(kind)) {
      for (ActiveMQDestination to : List.of(FULL, FULL_TOPIC)) {
        MemoryUsage memory = fill(to);
        client.begin();
        post(client, to, "postponed");
        CompletableFuture<Void> freed = FlowControl.freeWhenAwaited(memory);
        client.commit();
        assertThat(broker.getDestination(to).getDestinationStatistics().getEnqueues().getCount())
            .isEqualTo(1);
        freed.join();
      }
    }
    assertThat(receive(session.createConsumer(FULL), 1)).containsExactly("postponed");
    assertThat(receive(subscriber, 1)).containsExactly("postponed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProducerContinuesWhenItsPostponedSendIsAccepted(boolean synchronous) throws Exception {
    MemoryUsage memory = fill(FULL);
    try (TransactedClient client = withWindow(Kind.LOCAL)) {
      client.connection.setAlwaysSyncSend(synchronous);
      MessageProducer producer = client.session.createProducer(FULL);
      Logged log = Logged.fromNowOn();
      CompletableFuture<Void> freed =
          FlowControl.freeWhen(() -> log.has("Usage Manager Memory Limit"), memory);
      for (String text : numbered(1, 3)) {
        producer.send(client.session.createTextMessage(text));
      }
      freed.join();
      client.commit();
    }
    assertThat(receive(session.createConsumer(FULL), 3)).containsExactly(numbered(1, 3));
  }

  @ParameterizedTest
  @EnumSource
  void aPostponedSendThatTheStoreRefusesRollsBack(Kind kind) throws Exception {
    durable(FULL_TOPIC).close();
    try (TransactedClient client = withWindow(kind)) {
      List<JMSException> errors = new CopyOnWriteArrayList<>();
      client.connection.setExceptionListener(errors::add);
      for (ActiveMQDestination to : List.of(FULL, FULL_TOPIC)) {
        MemoryUsage memory = fill(to);
        client.begin();
        post(client, FREE, "accepted");
        post(client, to, "x".repeat(20_000));
        free(memory);
        await().until(() -> !errors.isEmpty());
        assertRolledBack(client, kind, "MESSAGE_TOO_LARGE");
        assertThat(errors).singleElement().asString().contains("MESSAGE_TOO_LARGE");
        errors.clear();
      }
    }
    assertNothingIsStored();
  }

  @ParameterizedTest
  @EnumSource
  void aPostponedSendThatTimesOutRollsBack(Kind kind) throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpaceAfterTimeout(50);
    fill(FULL);
    try (TransactedClient client = withWindow(kind)) {
      client.begin();
      post(client, FREE, "accepted");
      post(client, FULL, "postponed");
      assertRolledBack(client, kind, "Memory Limit Wait Timeout");
    }
    assertNothingIsStored();
  }

  @Test
  void aCommitGivesUpIfNoRoomComes() throws Exception {
    MessageConsumer subscriber = durable(FULL_TOPIC);
    MemoryUsage memory = fill(FULL_TOPIC);
    try (TransactedClient client = withWindow(Kind.LOCAL)) {
      post(client, FREE, "accepted");
      post(client, FULL_TOPIC, "postponed");
      assertRolledBack(client, Kind.LOCAL, "flow control held a send to topic://full");
      assertNothingIsStored();

      post(client, FULL_TOPIC, "next");
      free(memory);
      client.commit();
    }
    assertThat(receive(subscriber, 1)).containsExactly("next");
  }

  @Test
  void aSendThatOutwaitsItsRollbackIsNotStored() throws Exception {
    MemoryUsage memory = fill(FULL);
    try (TransactedClient client = withWindow(Kind.LOCAL)) {
      MessageProducer producer = client.session.createProducer(FULL);
      producer.send(client.session.createTextMessage("postponed"));
      FailoverCase.roundTrip(client.connection);
      broker.getSystemUsage().getStoreUsage().setLimit(1);
      free(memory);
      await()
          .until(() ->
              broker.getDestination(FULL).getDestinationStatistics().getBlockedSends().getCount()
                  == 2); // once for memory, once for the store
      client.rollback();
      broker.getSystemUsage().getStoreUsage().setLimit(1L << 30);

      producer.send(client.session.createTextMessage("next")); // waits for the window
      client.commit();
    }
    assertThat(receive(session.createConsumer(FULL), 1)).containsExactly("next");
    assertThat(handle(adapter).transactions().toString()).startsWith("open transactions: []");
  }

  @ParameterizedTest
  @ValueSource(strings = {"serial", "concurrent", "full,free,also-full"})
  void theCommitWaitsForEveryCopy(String name) throws Exception {
    MemoryUsage first = fill(FULL);
    MemoryUsage last = fill(ALSO_FULL);
    try (TransactedClient client = withWindow(Kind.LOCAL)) {
      post(client, new ActiveMQQueue(name), "copied");
      free(first);
      CompletableFuture<Void> freed = FlowControl.freeWhenAwaited(last);
      client.commit();
      freed.join();
    }
    for (ActiveMQQueue each : List.of(FULL, FREE, ALSO_FULL)) {
      assertThat(receive(session.createConsumer(each), 1)).containsExactly("copied");
    }
  }

  @Test
  void aSynchronousSendThatFailsAfterSomeCopiesRollsBack() throws Exception {
    broker.getSystemUsage().setSendFailIfNoSpace(true);
    fill(ALSO_FULL);
    try (TransactedClient client = new TransactedClient(uri(), Kind.LOCAL)) {
      client.connection.setAlwaysSyncSend(true);
      assertThatThrownBy(() -> post(client, new ActiveMQQueue("serial"), "copied"))
          .hasMessageContaining("Memory Limit");
      assertRolledBack(client, Kind.LOCAL, "Memory Limit");
    }
    assertNothingIsStored();
  }

  @Test
  void aLogTopicAppendsAPostponedSendWithItsTransaction() throws Exception {
    ActiveMQTopic logged = new ActiveMQTopic(TOPIC);
    MemoryUsage memory = fill(logged);
    try (TransactedClient client = withWindow(Kind.LOCAL)) {
      post(client, logged, "rolled back");
      client.rollback();
      post(client, logged, "committed");
      free(memory);
      client.commit();
    }
    assertThat(receiveAll(replay(FROM_BEGINNING))).containsExactly("committed");
  }
}
