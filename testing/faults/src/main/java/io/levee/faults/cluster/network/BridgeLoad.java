package io.levee.faults.cluster.network;

import io.levee.faults.cluster.load.Deliveries;
import io.levee.system.ClusterFailure;
import io.levee.system.TestCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQMessage;

/** {@code failover:} producers on one group, and a consumer per queue on the other. */
final class BridgeLoad implements AutoCloseable {

  private static final List<String> QUEUES = List.of("orders", "invoices");
  private static final int PRODUCERS = 8;
  private static final String BODY = "x".repeat(1_024);
  private static final String NAME = "name";

  /** Keeps the backlog short, so that consumers have often taken a message that is resent. */
  private static final int MAX_BACKLOG = 50;

  private final Deliveries deliveries = new Deliveries();
  private final List<Connection> connections = new ArrayList<>();
  private final List<Future<?>> producers = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean sending = true;
  private volatile JMSException consumerFailure;

  Deliveries deliveries() {
    return deliveries;
  }

  void consumeFrom(TestCluster group) throws JMSException {
    for (String queue : QUEUES) {
      // The client's duplicate filter would hide what is measured here.
      Session session = open(group.failoverUrl() + "&jms.checkForDuplicates=false");
      session.createConsumer(session.createQueue(queue)).setMessageListener(this::record);
    }
  }

  private void record(Message message) {
    try {
      deliveries.received(
          message.getStringProperty(NAME), ((ActiveMQMessage) message).getBrokerInTime());
    } catch (JMSException e) {
      consumerFailure = e;
    }
  }

  /** Each producer sends to one queue, or to all in turn. */
  void produceTo(TestCluster group, boolean oneQueuePerProducer) throws JMSException {
    for (int number = 0; number < PRODUCERS; number++) {
      Session session = open(group.failoverUrl());
      String name = "p" + number;
      List<String> queues =
          oneQueuePerProducer ? List.of(QUEUES.get(number % QUEUES.size())) : QUEUES;
      producers.add(threads.submit(() -> produce(session, name, queues)));
    }
  }

  private int produce(Session session, String name, List<String> queues)
      throws JMSException, InterruptedException {
    MessageProducer producer = session.createProducer(null);
    int sequence = 0;
    while (sending) {
      if (deliveries.counts().lost() > MAX_BACKLOG) {
        Thread.sleep(10);
        continue;
      }
      TextMessage message = session.createTextMessage(BODY);
      String id = name + "-" + sequence;
      message.setStringProperty(NAME, id);
      producer.send(session.createQueue(queues.get(sequence++ % queues.size())), message);
      deliveries.confirmed(id);
    }
    return sequence;
  }

  private Session open(String url) throws JMSException {
    Connection connection = new ActiveMQConnectionFactory(url).createConnection();
    connections.add(connection);
    connection.start();
    return connection.createSession(Session.AUTO_ACKNOWLEDGE);
  }

  /** Waits for the sends in progress. Throws if a client has failed. */
  void stopSending() throws InterruptedException, ExecutionException, TimeoutException {
    sending = false;
    for (Future<?> producer : producers) {
      producer.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    if (consumerFailure != null) {
      throw new ClusterFailure("A consumer failed", consumerFailure);
    }
  }

  @Override
  public void close() throws JMSException {
    sending = false;
    threads.shutdownNow();
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
