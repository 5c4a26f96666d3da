package io.levee.perf.work;

import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** A {@link MessageFlow} through one JMS topic to a durable subscriber that stays online. */
final class DurableTopicSends extends MessageFlow {

  private static final String TOPIC = "prices";

  DurableTopicSends(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  @Override
  int startConsumers(LongAdder received) throws JMSException {
    Connection connection = keep(broker().clients().createConnection());
    connection.setClientID("subscriber");
    Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
    session
        .createDurableSubscriber(session.createTopic(TOPIC), TOPIC)
        .setMessageListener(message -> received.increment());
    connection.start();
    return 1;
  }

  @Override
  List<Topic> destinations(Session session) throws JMSException {
    return List.of(session.createTopic(TOPIC));
  }
}
