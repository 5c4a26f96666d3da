package io.levee.perf.work;

import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.result.Setting;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * A {@link MessageFlow} in which ActiveMQ copies each message to several queues, with one consumer
 * each.
 *
 * <p>Further settings: {@code queues}; {@code composite}, which is 0 for a virtual topic and 1 for
 * a composite destination that lists the queues.
 */
final class FanOuts extends MessageFlow {

  private static final String TOPIC = "VirtualTopic.orders";

  private final List<String> queues;
  private final boolean composite;

  FanOuts(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
    BrokerPeers.requireActiveMq(contestant, "fan-out");
    int count = setting.get("queues");
    int route = setting.get("composite", 0);
    if (count < 1 || route < 0 || route > 1) {
      throw new IllegalArgumentException(
          "fan-out needs 'queues' of at least 1 and 'composite' of 0 or 1, but has " + setting);
    }
    composite = route == 1;
    String name = composite ? "orders.%d" : "Consumer.%d." + TOPIC;
    queues = IntStream.range(0, count).mapToObj(name::formatted).toList();
  }

  @Override
  int startConsumers(LongAdder received) throws JMSException {
    for (String queue : queues) {
      Session session = session(acknowledgeMode());
      receive(session, List.of(session.createQueue(queue)), 0);
    }
    return queues.size();
  }

  @Override
  List<Destination> destinations(Session session) throws JMSException {
    return List.of(
        composite ? session.createQueue(String.join(",", queues)) : session.createTopic(TOPIC));
  }
}
