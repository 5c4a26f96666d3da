package io.levee.load;

import static io.levee.load.Scenario.ALL;

import io.levee.load.Ledger.Receipt;
import io.levee.load.Scenario.Ack;
import io.levee.load.Scenario.Browse;
import io.levee.load.Scenario.Consume;
import io.levee.load.Scenario.Destination;
import io.levee.load.Scenario.Fill;
import io.levee.load.Scenario.Message;
import io.levee.load.Scenario.Selector;
import io.levee.load.Scenario.Source;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;

/** The JMS clients of one run, and the ledgers that they keep. */
final class Clients {

  static final int POLL_MILLIS = 20;

  /** How long a consumer waits for surplus messages, or a stalled one for its prefetch. */
  static final int LINGER_MILLIS = 150;

  /** ActiveMQ's {@code maxBrowsePageSize}, at which a browser ends. */
  private static final int BROWSE_PAGE = 400;

  /** Random, so that no store can compress it. */
  private static final byte[] BODY = new byte[Generator.MAX_SIZE];

  static {
    new SplittableRandom(0).nextBytes(BODY);
  }

  record Receiver(
      Consume spec, ActiveMQConnection connection, Session session, MessageConsumer consumer) {

    int prefetched() {
      return ((ActiveMQMessageConsumer) consumer).getMessageSize();
    }
  }

  final Scenario scenario;
  final StockBroker broker;
  final Map<Integer, String> messageIds = new ConcurrentHashMap<>();
  final BitSet nonPersistent;
  private final Map<Source, Ledger> ledgers = new ConcurrentHashMap<>();
  private final Map<Source, Receiver> stalled = new ConcurrentHashMap<>();

  Clients(Scenario scenario, StockBroker broker) {
    this.scenario = scenario;
    this.broker = broker;
    nonPersistent = scenario.select(message -> !message.persistent());
  }

  Ledger ledger(Source source) {
    return ledgers.computeIfAbsent(source, _ -> new Ledger());
  }

  void restart(boolean kill) throws Exception {
    stalled.clear();
    ledgers.keySet().removeIf(source -> !source.durable());
    ledgers.values().forEach(ledger -> ledger.restarted(kill, nonPersistent));
    if (kill) {
      broker.close();
    } else {
      broker.stop();
    }
    broker.start();
  }

  /** Opens a plain consumer that takes all messages of {@code source}. */
  Receiver open(Source source, Ack ack) throws JMSException {
    return open(new Consume(source, source.selector(), ack, 1, 10, ALL, false, false));
  }

  private Receiver open(Consume spec) throws JMSException {
    Source source = spec.source();
    boolean durableSubscriber = source.destination().isTopic() && source.durable();
    ActiveMQConnection connection = broker.connect(durableSubscriber ? source.toString() : null);
    connection.getPrefetchPolicy().setAll(spec.prefetch());
    Session session =
        connection.createSession(
            switch (spec.ack()) {
              case AUTO -> Session.AUTO_ACKNOWLEDGE;
              case CLIENT -> Session.CLIENT_ACKNOWLEDGE;
              case TRANSACTED -> Session.SESSION_TRANSACTED;
            });
    var destination = source.destination().jms();
    String selector = spec.selector().jms();
    MessageConsumer consumer =
        durableSubscriber
            ? session.createDurableSubscriber((Topic) destination, "load", selector, false)
            : session.createConsumer(destination, selector);
    ledger(source);
    return new Receiver(spec, connection, session, consumer);
  }

  boolean fill(Fill fill, Task task) throws JMSException, InterruptedException {
    while (!task.cancelled && !task.step.stream().allMatch(Clients::allowsFill)) {
      Thread.sleep(POLL_MILLIS);
    }
    List<Source> targets =
        ledgers.keySet().stream().filter(source -> source.destination().equals(fill.to())).toList();
    if (!fill.to().isTopic()) {
      targets = List.of(Source.queue(fill.to()));
    }
    try (ActiveMQConnection connection = broker.connect(null)) {
      task.interrupter = () -> broker.disconnect(connection);
      Session session =
          connection.createSession(
              fill.batch() > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
      MessageProducer producer = session.createProducer(fill.to().jms());
      int count = Math.min(fill.count(), task.cutoff);
      for (int sent = 0; sent < count && !task.cancelled; ) {
        int end = Math.min(count, sent + (fill.batch() > 0 ? fill.batch() : 20));
        List<Message> batch = scenario.messages().subList(fill.first() + sent, fill.first() + end);
        for (Message message : batch) {
          receivers(targets, message).forEach(source -> ledger(source).sending(message.id()));
          send(session, producer, message);
          task.progress();
        }
        if (fill.batch() > 0) {
          session.commit();
        } else {
          session.createProducer(fill.to().jms()).close(); // a round trip after asynchronous sends
        }
        for (Message message : batch) {
          for (Source source : receivers(targets, message)) {
            // An offline subscription need not keep a non-persistent message.
            if (message.persistent() || !fill.to().isTopic() || isOnline(source, task)) {
              ledger(source).confirmed(message.id());
            }
          }
        }
        task.outcome.count = sent = end;
      }
    } finally {
      boolean scanned = broker.uptime().toMillis() >= scenario.scanMillis();
      targets.forEach(source -> ledger(source).scannedEarly |= scanned);
    }
    return task.outcome.count == fill.count();
  }

  private static boolean allowsFill(Task other) {
    return !(other.work instanceof Consume) || other.ready || other.finished;
  }

  private static List<Source> receivers(List<Source> targets, Message message) {
    return targets.stream().filter(source -> source.selector().matches(message)).toList();
  }

  private boolean isOnline(Source source, Task task) {
    return stalled.containsKey(source)
        || task.step.stream().anyMatch(other -> consumes(other, source) && !other.finished);
  }

  private static boolean consumes(Task task, Source source) {
    return task.work instanceof Consume other && other.source().equals(source);
  }

  private static boolean fills(Task task, Destination destination) {
    return task.work instanceof Fill fill && fill.to().equals(destination);
  }

  private void send(Session session, MessageProducer producer, Message message)
      throws JMSException {
    BytesMessage jms = session.createBytesMessage();
    jms.writeBytes(BODY, 0, message.size());
    jms.setIntProperty("id", message.id());
    jms.setIntProperty("kind", message.kind());
    if (message.group() > 0) {
      jms.setStringProperty("JMSXGroupID", "group" + message.group());
    }
    int mode = message.persistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT;
    producer.send(jms, mode, message.priority(), 0);
    messageIds.put(message.id(), jms.getJMSMessageID());
  }

  /** Returns the id of a received message, and throws if its body has the wrong length. */
  int idOf(jakarta.jms.Message received) throws JMSException {
    int id = received.getIntProperty("id");
    long length = ((BytesMessage) received).getBodyLength();
    if (length != scenario.messages().get(id).size()) {
      throw new JMSException(scenario.messages().get(id) + " has arrived with " + length + " B");
    }
    return id;
  }

  boolean stall(Consume spec, Task task) throws JMSException, InterruptedException {
    Receiver receiver = open(spec);
    stalled.put(spec.source(), receiver);
    ledger(spec.source()).consumed = true;
    int before;
    do {
      before = task.outcome.count;
      task.progress();
      Thread.sleep(2 * LINGER_MILLIS);
      task.outcome.count = receiver.prefetched();
    } while (task.outcome.count > before);
    return true;
  }

  boolean consume(Consume spec, Task task) throws JMSException, InterruptedException {
    Source source = spec.source();
    Ledger ledger = ledger(source);
    Receiver resumed = spec.resumes() ? stalled.remove(source) : null;
    Receiver receiver = resumed != null ? resumed : open(spec);
    task.ready = true;
    Receiver holder = stalled.get(source);
    boolean alone =
        holder == null && task.step.stream().filter(other -> consumes(other, source)).count() == 1;
    List<Task> fills = task.step.stream().filter(t -> fills(t, source.destination())).toList();
    Order order = new Order(source.destination(), ledger, alone, !fills.isEmpty());
    ledger.consumed = true;
    ledger.shuffled |= !alone || !spec.selector().equals(source.selector());

    BitSet selected = scenario.select(spec.selector()::matches);
    Outcome outcome = task.outcome;
    jakarta.jms.Message unacknowledged = null;
    int count = 0;
    boolean done = false;
    while (!done && !task.cancelled && count < task.cutoff) {
      boolean allSent = fills.stream().allMatch(fill -> fill.finished);
      int held = holder == null ? 0 : holder.prefetched();
      boolean drained = allSent && ledger.owed(selected).cardinality() <= held;
      jakarta.jms.Message received =
          receiver.consumer().receive(drained ? LINGER_MILLIS : POLL_MILLIS);
      if (received != null) {
        int id = idOf(received);
        Receipt receipt = ledger.received(id, spec.ack() == Ack.TRANSACTED);
        if (receipt == Receipt.SURPLUS || !selected.get(id)) {
          outcome.duplicated += 1;
        } else {
          task.progress();
        }
        if (receipt == Receipt.OWED) {
          order.add(scenario.messages().get(id));
        }
        outcome.count = ++count;
        unacknowledged = count % spec.batch() == 0 ? acknowledge(receiver, received) : received;
        Thread.sleep(spec.slow() && count < 200 ? 5 : 0);
      }
      done = count >= spec.limit() || (drained && received == null);
    }
    if (unacknowledged != null) {
      acknowledge(receiver, unacknowledged);
    }
    order.report(ledger.owed(selected).stream().mapToObj(scenario.messages()::get), outcome);
    if (!done) {
      outcome.note = ledger.owed(selected).cardinality() + " still owed";
    }
    if (!source.durable()) {
      ledger.doubt(selected);
    } else if (source.destination().isTopic()) {
      ledger.doubt(nonPersistent);
    }
    receiver.connection().close();
    return done;
  }

  private static jakarta.jms.Message acknowledge(Receiver receiver, jakarta.jms.Message last)
      throws JMSException {
    if (receiver.spec().ack() == Ack.TRANSACTED) {
      receiver.session().commit();
    } else {
      last.acknowledge();
    }
    return null;
  }

  boolean browse(Browse browse, Task task) throws JMSException {
    Ledger ledger = ledger(browse.queue());
    BitSet selected = scenario.select(browse.selector()::matches);
    BitSet unseen = ledger.owed(selected);
    int wanted = Math.min(BROWSE_PAGE, unseen.cardinality());
    BitSet owed = ledger.owed(selected);
    unseen.or(ledger.optional(selected));
    Order order = new Order(browse.queue().destination(), ledger, !ledger.consumed, false);
    try (ActiveMQConnection connection = broker.connect(null)) {
      task.interrupter = () -> broker.disconnect(connection);
      Enumeration<?> messages =
          connection
              .createSession(Session.AUTO_ACKNOWLEDGE)
              .createBrowser((Queue) browse.queue().destination().jms(), browse.selector().jms())
              .getEnumeration();
      while (!task.cancelled && messages.hasMoreElements()) {
        if (messages.nextElement() instanceof jakarta.jms.Message message) {
          int id = idOf(message);
          if (unseen.get(id)) {
            unseen.clear(id);
            if (owed.get(id)) {
              order.add(scenario.messages().get(id));
            }
            task.outcome.count += 1;
            task.progress();
          } else {
            task.outcome.duplicated += 1;
          }
        }
      }
    }
    order.report(Stream.empty(), task.outcome);
    return !task.cancelled && task.outcome.count >= wanted;
  }

  boolean audit(List<Source> sources, Task task) throws Exception {
    BitSet persistent = scenario.select(Message::persistent);
    List<Source> owing = new ArrayList<>(sources);
    owing.removeIf(source -> ledger(source).owed(persistent).isEmpty());
    for (Source source : owing) {
      Receiver receiver = open(source, Ack.AUTO);
      while (!task.cancelled && !ledger(source).owed(persistent).isEmpty()) {
        jakarta.jms.Message received = receiver.consumer().receive(POLL_MILLIS);
        if (received != null && ledger(source).received(idOf(received), false) == Receipt.SURPLUS) {
          task.outcome.duplicated += 1;
        } else if (received != null) {
          task.outcome.count += 1;
          task.progress();
        }
      }
      task.outcome.lost = ledger(source).owed(persistent).cardinality();
      if (task.outcome.lost > 0) {
        task.outcome.note = "in " + source;
        return false;
      }
      receiver.connection().close();
    }
    return true;
  }

  boolean owes(List<Source> sources) {
    BitSet persistent = scenario.select(Message::persistent);
    return sources.stream().anyMatch(source -> !ledger(source).owed(persistent).isEmpty());
  }

  /** Stops expecting the messages of a source whose state is unknown, and tolerates any. */
  void forget(Source source) {
    BitSet all = scenario.select(Selector.NONE::matches);
    ledger(source).doubt(all);
    all.stream().forEach(ledger(source)::sending);
  }
}
