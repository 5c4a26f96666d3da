package io.levee.perf.work;

import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * A {@link MessageFlow} through one JMS topic to durable subscribers that stay online.
 *
 * <p>Further settings: {@code subscribers}, by default one.
 */
final class DurableTopicSends extends MessageFlow {

  private static final String TOPIC = "prices";

  DurableTopicSends(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  @Override
  int startConsumers(LongAdder received) throws JMSException {
    int subscribers = setting().get("subscribers", 1);
    for (int number = 0; number < subscribers; number++) {
      Connection connection = keep(broker().clients().createConnection());
      connection.setClientID("subscriber-" + number);
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      session
          .createDurableSubscriber(session.createTopic(TOPIC), TOPIC)
          .setMessageListener(message -> received.increment());
      connection.start();
    }
    return subscribers;
  }

  @Override
  List<Topic> destinations(Session session) throws JMSException {
    return List.of(session.createTopic(TOPIC));
  }
}
