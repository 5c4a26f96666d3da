package io.levee.activemq.limit;

import static io.levee.Jms.nextMessage;
import static io.levee.Tasks.until;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.MutableBrokerFilter;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers of queues that hold more than the broker's memory. */
final class StalledConsumersTest extends MemoryCase {

  /** One message each is more than the memory holds. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anyNumberOfThemLeavesProducersAndOtherConsumersRunning(boolean local) throws Exception {
    startBroker();
    Session stalled = (local ? connectLocally("stalled") : connect("stalled")).createSession();
    List<ActiveMQQueue> queues = queues(local ? 25 : 110);
    List<MessageConsumer> consumers = new ArrayList<>();
    int each = local ? 40 : 2;
    for (ActiveMQQueue queue : queues) {
      consumers.add(stalled.createConsumer(queue));
      publish(queue, 0, each);
    }

    assertFlows();

    assertThat(memoryPercent()).isLessThan(93);
    for (MessageConsumer consumer : consumers) {
      expect(consumer, 0, each);
    }
    assertNothingIsLeft();
  }

  @Test
  void aSocketThatIsNotReadKeepsLittleInMemory() throws Exception {
    startBroker();
    CompletableFuture<Void> socket =
        new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MINUTES);
    var chain = (MutableBrokerFilter) broker.getBroker();
    chain.setNext(
        new BrokerFilter(chain.getNext()) {
          @Override
          public void preProcessDispatch(MessageDispatch dispatch) {
            if (!QUEUE.equals(dispatch.getDestination())) {
              socket.join();
            }
            super.preProcessDispatch(dispatch);
          }
        });
    Session stalled = connect("stalled").createSession();
    List<MessageConsumer> consumers = new ArrayList<>();
    for (ActiveMQQueue queue : queues(4)) {
      consumers.add(stalled.createConsumer(queue));
      publish(queue, 0, 60);
    }

    for (int number = 0; number < 80; number++) { // one transaction, which needs their memory
      send(QUEUE, number, 0);
      int own = number + 1;
      until(() -> memoryPercent() < Math.max(81, own + 8));
    }
    sender.commit();
    assertDelivers(QUEUE, 0, 80);

    socket.complete(null);
    for (MessageConsumer consumer : consumers) {
      expect(consumer, 0, 60);
    }
    assertNothingIsLeft();
  }

  @Test
  void aBatchMayBeLargerThanTheMemory() throws Exception {
    startBroker();
    publish(QUEUE, 0, 300);
    Session batches = connect("batches").createSession(Session.SESSION_TRANSACTED);

    expect(batches.createConsumer(QUEUE), 0, 300);

    assertFlowsThrough(new ActiveMQQueue("other"));
    batches.commit();
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theirMessagesComeBackWholeInOrderAndCounted(boolean prioritized) throws Exception {
    policy.setPrioritizedMessages(prioritized);
    startBroker();
    publish(QUEUE, 0, 200);
    for (int delivered : new int[] {150, 20}) {
      try (Session session =
          connect("first" + delivered).createSession(Session.CLIENT_ACKNOWLEDGE)) {
        expect(session.createConsumer(QUEUE), 0, delivered);
        until(() -> inFlight(QUEUE) == 200);
      }
      until(() -> region(QUEUE).getConsumers().isEmpty());
    }

    MessageConsumer last = connect("last").createSession().createConsumer(QUEUE);

    for (int number = 0; number < 200; number++) {
      BytesMessage message = (BytesMessage) nextMessage(last);
      assertThat(message.readInt()).isEqualTo(number);
      assertThat(message.getBodyLength()).isEqualTo(BODY_BYTES + Integer.BYTES);
      assertThat(message.getIntProperty("JMSXDeliveryCount"))
          .isEqualTo(number < 20 ? 3 : number < 150 ? 2 : 1);
    }
    assertNothingIsLeft();
  }

  @Test
  void aRejectedMessageThatHasLeftTheMemoryBecomesAWholeDeadLetter() throws Exception {
    startBroker();
    publish(QUEUE, 0, 120);
    ActiveMQConnection connection = (ActiveMQConnection) connect("rejects");
    connection.getRedeliveryPolicy().setMaximumRedeliveries(0);
    Session session = connection.createSession(Session.SESSION_TRANSACTED);
    expect(session.createConsumer(QUEUE), 0, 120);

    session.rollback();

    assertDelivers(DEAD_LETTERS, 0, 120);
    assertNothingIsLeft();
  }

  @Test
  void unwantedMessagesAtTheHeadsOfManyQueuesKeepNoMemory() throws Exception {
    startBroker();
    Connection selective = connect("selective");
    List<MessageConsumer> consumers = new ArrayList<>();
    for (ActiveMQQueue queue : queues(6)) {
      consumers.add(selective.createSession().createConsumer(queue, "JMSType = 'wanted'"));
      publish(queue, 0, 40);
    }

    assertFlows();

    for (int i = 0; i < consumers.size(); i++) {
      for (int mode : new int[] {DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT}) {
        Message wanted = message(sender, 40);
        wanted.setJMSType("wanted");
        try (MessageProducer producer = sender.createProducer(queues(6).get(i))) {
          producer.send(wanted, mode, 4, 0);
        }
        sender.commit();
        expect(consumers.get(i), 40, 41);
      }
    }
    for (ActiveMQQueue queue : queues(6)) {
      assertDelivers(queue, 0, 40);
    }
    assertNothingIsLeft();
  }

  @Test
  void aBurstDoesNotSpillOverToAConsumerOfLowerPriority() throws Exception {
    startBroker();
    Session session = connect("ranked").createSession();
    MessageConsumer preferred =
        session.createConsumer(new ActiveMQQueue(QUEUE.getQueueName() + "?consumer.priority=10"));
    session.createConsumer(QUEUE);
    region(QUEUE).pauseDispatch();
    publish(QUEUE, 0, 40);

    region(QUEUE).resumeDispatch();

    expect(preferred, 0, 40);
  }

  @Test
  void aDuplicateThatTheAuditMissesDoesNotHoldUpTheQueue() throws Exception {
    policy.setEnableAudit(false);
    startBroker();
    MessageConsumer consumer =
        connect("holds").createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(QUEUE);
    ActiveMQConnection producer = (ActiveMQConnection) connect("repeats");
    producer.createSession().createProducer(QUEUE);

    for (int number : new int[] {1, 1, 2}) {
      var message = storable(QUEUE, number);
      message.setProducerId(
          new ProducerId(producer.getConnectionInfo().getConnectionId() + ":1:1"));
      message.setMessageId(new MessageId(message.getProducerId(), number));
      producer.syncSendPacket(message);
      until(() -> inFlight(QUEUE) == number);
    }

    expect(consumer, 1, 3);
    assertThat(region(QUEUE).getPendingMessageCount()).isEqualTo(2);
  }

  private void assertFlowsThrough(ActiveMQQueue queue) throws Exception {
    publish(queue, 0, 4);
    assertDelivers(queue, 0, 4);
  }
}
