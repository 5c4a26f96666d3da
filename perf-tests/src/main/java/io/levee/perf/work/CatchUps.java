package io.levee.perf.work;

import io.levee.perf.result.Setting;
import io.levee.perf.result.Stall;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Publishes to offline durable {@code subscriptions}, and then lets all their clients reconnect at
 * once and catch up. The latencies are those of the publishing.
 */
final class CatchUps extends BrokerWork {

  private static final String TOPIC = "prices";

  private final int subscriptions;
  private final long messages;
  private Sender publisher;

  CatchUps(String contestant, Path directory, Setting setting) {
    super(contestant, directory, setting);
    subscriptions = setting.get("subscriptions");
    messages = setting.get("messages");
  }

  @Override
  public void prepare() throws Exception {
    super.prepare();
    for (Connection each : connect(message -> {})) {
      each.close();
    }
    Session session = session(Session.AUTO_ACKNOWLEDGE);
    publisher = new Sender(session, List.of(session.createTopic(TOPIC)), payload(), 1);
  }

  /** Connects a client for each subscription. */
  private List<Connection> connect(MessageListener listener) throws JMSException {
    List<Connection> clients = new ArrayList<>();
    for (int number = 0; number < subscriptions; number++) {
      Connection client = broker().clients().createConnection();
      clients.add(client);
      client.setClientID("client-" + number);
      Session session = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
      Topic topic = session.createTopic(TOPIC);
      session.createDurableSubscriber(topic, "prices-" + number).setMessageListener(listener);
      client.start();
    }
    return clients;
  }

  @Override
  public boolean isCountedWhole() {
    return false;
  }

  @Override
  public Done turn(double seconds) throws Exception {
    long end = System.nanoTime() + (long) (seconds * 1e9);
    Done last = publishAndCatchUp();
    while (System.nanoTime() < end) { // a warm-up lasts for several passes
      last = publishAndCatchUp();
    }
    return last;
  }

  private Done publishAndCatchUp() throws Exception {
    Done published = Clients.run(List.of(publisher), Plan.messages(messages), bodyBytes());
    LongAdder received = new LongAdder();
    long begin = System.nanoTime();
    long expected = published.operations() * subscriptions;
    try (StallWatch watch = new StallWatch(received)) {
      List<Connection> clients = connect(message -> received.increment());
      Receiver.await(received, expected);
      double took = (System.nanoTime() - begin) / 1e9;
      List<Stall> stalls = watch.found();
      for (Connection each : clients) {
        each.close();
      }
      return published.stalling(stalls).with("caught_up_per_second", expected / took);
    }
  }
}
