package io.levee.conformance.differential;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;

/**
 * Concurrent producers and a consumer on a queue that dispatches on the broker's own threads, so
 * that acknowledgements race with writes. Only the order per producer is defined.
 */
record Burst(int producers, int messagesEach, int size, boolean async) implements Step {

  static final String QUEUE = "burst";

  @Override
  public void apply(Execution run) throws Exception {
    ActiveMQConnectionFactory factory =
        new ActiveMQConnectionFactory(Link.uri(run.broker().port()));
    factory.setUseAsyncSend(async);
    factory.setWatchTopicAdvisories(false);
    factory.setCheckForDuplicates(false);
    run.broker().setFreeRunning(true);
    try (var connection = factory.createConnection()) {
      connection.start();
      MessageConsumer consumer =
          connection
              .createSession(false, Session.AUTO_ACKNOWLEDGE)
              .createConsumer(new ActiveMQQueue(QUEUE));
      List<Future<Void>> senders =
          IntStream.range(0, producers)
              .mapToObj(producer -> Await.inBackground(() -> send(factory, producer)))
              .toList();
      Map<Integer, List<Integer>> byProducer = new TreeMap<>();
      for (int i = 0; i < producers * messagesEach; i++) {
        int number = consumer.receive().getIntProperty("n");
        byProducer.computeIfAbsent(number / messagesEach, key -> new ArrayList<>()).add(number);
      }
      for (Future<Void> sender : senders) {
        sender.get();
      }
      run.trace().observe("burst " + byProducer);
    } finally {
      run.broker().setFreeRunning(false);
    }
  }

  private void send(ActiveMQConnectionFactory factory, int index) throws JMSException {
    try (var connection = factory.createConnection()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(new ActiveMQQueue(QUEUE));
      for (int i = 0; i < messagesEach; i++) {
        producer.send(new Payload(index * messagesEach + i, 4, size, true).create(session));
      }
    }
  }
}
