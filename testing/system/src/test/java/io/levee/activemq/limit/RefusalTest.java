package io.levee.activemq.limit;

import static io.levee.activemq.AdapterInternals.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.levee.activemq.FaultCase;
import io.levee.activemq.Logged;
import io.levee.activemq.TransactedClient;
import io.levee.activemq.TransactedClient.Kind;
import io.levee.store.Destination;
import io.levee.store.StoreException.Category;
import io.levee.store.StoreException.Code;
import io.levee.system.Setups;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.transaction.xa.XAException;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.TransactionId;
import org.apache.activemq.transaction.Synchronization;
import org.apache.activemq.usage.MemoryUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every refusal reaches the sender by name, in every send mode, on the same connection. */
@Timeout(120)
final class RefusalTest extends FaultCase {

  private static final Duration WAIT = Duration.ofSeconds(60);

  /** The broker counts connections only with JMX. */
  @Override
  public BrokerService newBroker(String name) {
    BrokerService fresh = super.newBroker(name);
    fresh.setUseJmx(true);
    return fresh;
  }

  private interface Send {
    void on(Session session) throws JMSException;
  }

  private static Send sendTo(String queue, int bodyBytes, int propertyBytes) {
    return session -> {
      BytesMessage message = session.createBytesMessage();
      message.writeBytes(new byte[bodyBytes]);
      message.setStringProperty("text", "x".repeat(propertyBytes));
      session.createProducer(null).send(session.createQueue(queue), message);
    };
  }

  private void assertRefusedInEveryMode(Map<Code, Send> sends) throws Exception {
    for (String url : List.of(address(), "failover:(" + address() + ")")) {
      long connections = broker.getTotalConnections();
      assertRefusedOutsideTransactions(url, sends);
      for (Kind kind : Kind.values()) {
        assertRolledBack(url, kind, sends);
      }
      assertThat(broker.getTotalConnections()).isEqualTo(connections + 1 + Kind.values().length);
    }
    assertThat(adapter.createQueueMessageStore(QUEUE).getMessageCount()).isZero();
  }

  @Test
  void aSendThatRunsOutOfHeapIsLogged() throws Exception {
    Setups.addPlugin(
        broker,
        new BrokerPluginSupport() {
          @Override
          public void send(ProducerBrokerExchange producer, Message message) {
            throw new OutOfMemoryError("Java heap space");
          }
        });
    start();
    Logged log = Logged.fromNowOn();

    assertThatThrownBy(() -> inSession(sendTo("orders", 1, 0)::on))
        .hasMessageContaining("Java heap space");

    assertThat(log.lines())
        .filteredOn(line -> line.contains("ran out of heap"))
        .singleElement()
        .asString()
        .contains("queue://orders", "-Xmx");
  }

  private static void assertRefusedOutsideTransactions(String url, Map<Code, Send> sends)
      throws Exception {
    try (TransactedClient client = new TransactedClient(url, Kind.LOCAL)) {
      BlockingQueue<JMSException> errors = new LinkedBlockingQueue<>();
      client.connection.setExceptionListener(errors::add);
      Session session = client.connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      for (Map.Entry<Code, Send> send : sends.entrySet()) {
        client.connection.setUseAsyncSend(false);
        assertThatThrownBy(() -> send.getValue().on(session))
            .isInstanceOf(JMSException.class)
            .hasMessageStartingWith(send.getKey() + ": ");

        client.connection.setUseAsyncSend(true);
        send.getValue().on(session);
        assertThat((Throwable) errors.poll(WAIT.toSeconds(), TimeUnit.SECONDS))
            .hasMessageStartingWith(send.getKey() + ": ");
      }
      assertStillWorks(client);
      assertThat(errors).isEmpty();
    }
  }

  private void assertRolledBack(String url, Kind kind, Map<Code, Send> sends) throws Exception {
    try (TransactedClient client = new TransactedClient(url, kind)) {
      for (Map.Entry<Code, Send> send : sends.entrySet()) {
        client.begin();
        send(client.session, "must not be committed without the other");
        send.getValue().on(client.session);

        Throwable failure = catchThrowable(client::commit);

        assertThat(failure).as("%s over %s", kind, url).hasMessageContaining(send.getKey() + ": ");
        if (kind == Kind.LOCAL) {
          assertThat(failure).isInstanceOf(TransactionRolledBackException.class);
        } else {
          assertThat(((XAException) failure).errorCode)
              .isBetween(XAException.XA_RBBASE, XAException.XA_RBEND);
        }
      }
      assertThat(handle(adapter).transactions().toString())
          .isEqualTo("open transactions: [], prepared branches: []");
      assertStillWorks(client);
    }
  }

  private static void assertStillWorks(TransactedClient client) throws JMSException {
    client.session.createTemporaryQueue().delete();
    assertThat(client.connection.isTransportFailed()).isFalse();
  }

  @Test
  void sizeLimitsAndForeignDestinations() throws Exception {
    adapter.setMaxMessageSize("2mb");
    adapter.setMaxTransactionSize("8mb");
    broker.setRollbackOnlyOnAsyncException(false);
    start();
    handle(adapter).gate().call(store -> store.declare(Destination.queue("foreign")));

    assertRefusedInEveryMode(
        Map.of(
            Code.MESSAGE_TOO_LARGE, sendTo("orders", 3 << 20, 0),
            Code.TRANSACTION_TOO_LARGE, sendTo("orders", 1 << 20, 9 << 20),
            Code.OPTIONS_DIFFER, sendTo("foreign", 1, 0)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2_000_000})
  void aFullDisk(int bodyBytes) throws Exception {
    start();
    broker.getDestination(QUEUE);
    stop();
    adapter.setDiskReserve(String.valueOf(directory.toFile().getUsableSpace() * 3 / 2));
    broker.setSchedulerSupport(true);
    broker.setPersistenceAdapter(adapter);
    broker.getSystemUsage().getStoreUsage().setLimit(0);
    start();

    assertRefusedInEveryMode(Map.of(Code.DISK_RESERVE, sendTo("orders", bodyBytes, 0)));
    try (TransactedClient client = new TransactedClient(address(), Kind.LOCAL)) {
      schedule(bodyBytes, DeliveryMode.PERSISTENT).on(client.session);
      assertThatThrownBy(client::commit).hasMessageContaining("rolled back: DISK_RESERVE");
    }
  }

  private static Send schedule(int bodyBytes, int deliveryMode) {
    return session -> {
      BytesMessage message = session.createBytesMessage();
      message.writeBytes(new byte[bodyBytes]);
      message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 1);
      session.createProducer(QUEUE).send(message, deliveryMode, 4, 0);
    };
  }

  @Test
  void scheduledMessagesAreRefusedWhenTheyAreSent() throws Exception {
    adapter.setMaxMessageSize("100kb");
    adapter.setMaxTransactionSize("8mb");
    broker.setSchedulerSupport(true);
    start();

    assertRolledBack(
        address(),
        Kind.LOCAL,
        Map.of(Code.VALUE_TOO_LARGE, schedule(9 << 20, DeliveryMode.NON_PERSISTENT)));
    assertRefusedInEveryMode(
        Map.of(Code.MESSAGE_TOO_LARGE, schedule(200_000, DeliveryMode.PERSISTENT)));
  }

  @ParameterizedTest
  @EnumSource
  void aRefusalAfterTheCommitIsNotReportedAsARollback(Kind kind) throws Exception {
    Synchronization refused =
        new Synchronization() {
          @Override
          public void afterCommit() throws IOException {
            throw Refusals.of(Code.DISK_RESERVE, "refused");
          }
        };
    BrokerPlugin refusing =
        new BrokerPluginSupport() {
          @Override
          public void commitTransaction(
              ConnectionContext context, TransactionId id, boolean onePhase) throws Exception {
            BrokerTransactions.find(this, context, id).orElseThrow().addSynchronization(refused);
            super.commitTransaction(context, id, onePhase);
          }
        };
    broker.setPlugins(new BrokerPlugin[] {refusing});
    start();
    try (TransactedClient client = new TransactedClient(address(), kind)) {
      client.begin();
      send(client.session, "committed");
      assertThatThrownBy(client::commit).hasMessageContainingAll("was committed", "DISK_RESERVE");
    }
    assertThat(adapter.createQueueMessageStore(QUEUE).getMessageCount()).isEqualTo(1);
  }

  /** No send can provoke most codes, so a plug-in raises them as the store would. */
  @Test
  void everyRefusalCode() throws Exception {
    BrokerPlugin refusing =
        new BrokerPluginSupport() {
          @Override
          public void send(
              ProducerBrokerExchange producer, org.apache.activemq.command.Message message)
              throws Exception {
            if (!message.getDestination().equals(QUEUE)) {
              throw Refusals.of(
                  Code.valueOf(message.getDestination().getPhysicalName()), "refused");
            }
            super.send(producer, message);
          }
        };
    broker.setPlugins(new BrokerPlugin[] {refusing});
    start();

    assertRefusedInEveryMode(
        Arrays.stream(Code.values())
            .filter(
                code -> code.category() == Category.REFUSED || code.category() == Category.RETRY)
            .collect(Collectors.toMap(code -> code, code -> sendTo(code.name(), 1, 0))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProducerWithAWindowIsToldAndNotBlocked(boolean deferredByFlowControl) throws Exception {
    adapter.setMaxMessageSize("4kb");
    start();
    try (TransactedClient client = new TransactedClient(address(), Kind.LOCAL)) {
      List<JMSException> errors = new CopyOnWriteArrayList<>();
      client.connection.setExceptionListener(errors::add);
      client.connection.setUseAsyncSend(true);
      client.connection.setProducerWindowSize(1000);
      Session session = client.connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(QUEUE);
      MemoryUsage memory = broker.getDestination(QUEUE).getMemoryUsage();
      long filled = deferredByFlowControl ? memory.getLimit() : 0;

      memory.increaseUsage(filled);
      producer.send(session.createTextMessage("x".repeat(5000)));
      assertStillWorks(client);
      memory.decreaseUsage(filled);

      await().atMost(WAIT).until(() -> !errors.isEmpty());
      producer.send(session.createTextMessage("small"));
      assertThat(errors).singleElement().asString().contains("MESSAGE_TOO_LARGE", "maxMessageSize");
    }
    assertThat(drain()).containsExactly("small");
  }
}
