package io.levee.perf.work;

import io.levee.perf.result.Setting;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.command.ActiveMQQueue;

/**
 * A {@link MessageFlow} through queues.
 *
 * <p>Further settings: {@code consumers}, without which the messages stay; {@code queues}, which
 * each producer sends to in turn; {@code dedicated} of 1, with which each queue has one of the
 * consumers, not all; {@code refuseOneIn}, to dead-letter one message in that many. With {@code
 * backlogAtMost} and no consumers, a round ends at the latest with that many messages, and ActiveMQ
 * Classic starts each round with empty queues.
 */
final class Sends extends MessageFlow {

  Sends(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
  }

  @Override
  int startConsumers(LongAdder received) throws Exception {
    int consumers = setting().get("consumers", 1);
    int step = setting().get("dedicated", 0) == 1 ? consumers : 1;
    for (int number = 0; number < consumers; number++) {
      Session session = session(acknowledgeMode());
      receive(session, queues(session, number % step, step), setting().get("refuseOneIn", 0));
    }
    return consumers == 0 ? 0 : 1;
  }

  @Override
  List<Queue> destinations(Session session) throws JMSException {
    return queues(session, 0, 1);
  }

  private List<Queue> queues(Session session, int first, int step) throws JMSException {
    List<Queue> queues = new ArrayList<>();
    for (int number = first; number < setting().get("queues", 1); number += step) {
      queues.add(session.createQueue(queueName(number)));
    }
    return queues;
  }

  @Override
  public boolean ready() throws JMSException {
    if (backlogLimit() == 0 || !hasSent()) {
      return false;
    }
    try (Connection connection = broker().clients().createConnection()) {
      if (connection instanceof ActiveMQConnection activeMq) {
        for (int number = 0; number < setting().get("queues", 1); number++) {
          activeMq.destroyDestination(new ActiveMQQueue(queueName(number)));
        }
      }
    }
    return true;
  }

  @Override
  long backlogLimit() {
    return setting().get("consumers", 1) == 0 ? setting().get("backlogAtMost", 0) : 0;
  }
}
