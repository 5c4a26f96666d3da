package io.levee.load;

import static io.levee.load.Scenario.ALL;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.levee.load.Clients.Receiver;
import io.levee.load.Ledger.Receipt;
import io.levee.load.Scenario.Ack;
import io.levee.load.Scenario.Destination;
import io.levee.load.Scenario.Manage;
import io.levee.load.Scenario.Operation;
import io.levee.load.Scenario.Source;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.management.JMX;
import javax.management.MBeanServerConnection;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import org.apache.activemq.broker.jmx.QueueViewMBean;

/** Runs one JMX operation, and checks its result against what the target queue delivers. */
final class JmxClient {

  private static final Source DEAD_LETTERS = Source.queue(new Destination("ActiveMQ.DLQ"));

  private final Clients clients;
  private final Manage work;
  private final Task task;
  private final Ledger ledger;
  private final MBeanServerConnection server;
  private final QueueViewMBean queue;
  private final String selector;

  /** A new queue, because an earlier one would drop a second copy of a message as a duplicate. */
  private final String target = "target" + System.nanoTime();

  private JmxClient(Clients clients, Manage work, Task task, MBeanServerConnection server)
      throws Exception {
    this.clients = clients;
    this.work = work;
    this.task = task;
    this.server = server;
    ledger = clients.ledger(work.queue());
    queue = view(work.queue());
    selector = Objects.requireNonNullElse(work.selector().jms(), "");
  }

  static boolean run(Clients clients, Manage work, Task task) throws Exception {
    try (JMXConnector connector = clients.broker.jmx()) {
      return new JmxClient(clients, work, task, connector.getMBeanServerConnection()).run();
    }
  }

  private boolean run() throws Exception {
    BitSet selected = clients.scenario.select(work.selector()::matches);
    int[] owed = ledger.owed(selected).stream().toArray();
    if (owed.length == 0) {
      return true;
    }
    int id = owed[owed.length * work.percentile() / 100];
    String messageId = clients.messageIds.get(id);
    BitSet one = clients.scenario.select(message -> message.id() == id);
    int wanted = Math.min(owed.length, work.maximum());
    int maximum = work.maximum() == ALL ? 0 : work.maximum();
    return switch (work.operation()) {
      case COPY ->
          transfer(selected, wanted, () -> queue.copyMatchingMessagesTo(selector, target, maximum));
      case MOVE ->
          transfer(selected, wanted, () -> queue.moveMatchingMessagesTo(selector, target, maximum));
      case COPY_BY_ID -> transfer(one, 1, () -> queue.copyMessageTo(messageId, target) ? 1 : 0);
      case MOVE_BY_ID -> transfer(one, 1, () -> queue.moveMessageTo(messageId, target) ? 1 : 0);
      case REMOVE -> remove(selected, wanted, maximum);
      case REMOVE_BY_ID -> {
        // A later consumer finds the message if the result is wrong.
        boolean removed = call(queue, () -> queue.removeMessage(messageId) ? 1 : 0) == 1;
        yield removed && ledger.received(id, false) == Receipt.OWED;
      }
      case GET_BY_ID -> call(queue, () -> queue.getMessage(messageId) == null ? 0 : 1) == 1;
      case RETRY -> retry();
    };
  }

  private boolean transfer(BitSet selected, int wanted, Callable<Integer> operation)
      throws Exception {
    Source to = Source.queue(new Destination(target));
    int reported = call(view(to), operation);
    boolean copies = work.operation() == Operation.COPY || work.operation() == Operation.COPY_BY_ID;
    BitSet unseen = ledger.owed(selected);
    BitSet owed = ledger.owed(selected);
    unseen.or(ledger.optional(selected));
    Order order = new Order(to.destination(), ledger, !ledger.consumed, false);
    Receiver receiver = clients.open(to, Ack.TRANSACTED);
    int delivered = 0;
    boolean dry = false; // an optional step can be ended while its messages still arrive
    while (!task.cancelled) {
      Message message = receiver.consumer().receive(Clients.LINGER_MILLIS);
      dry = message == null;
      if (message != null) {
        int id = clients.idOf(message);
        task.outcome.duplicated += unseen.get(id) ? 0 : 1;
        unseen.clear(id);
        if (owed.get(id)) {
          order.add(clients.scenario.messages().get(id));
        }
        if (!copies) {
          ledger.received(id, false);
        }
        if (++delivered % 10 == 0) {
          receiver.session().commit();
        }
        task.progress();
      } else if (delivered >= reported) {
        break;
      }
    }
    receiver.session().commit();
    receiver.connection().close();
    order.report(Stream.empty(), task.outcome);
    task.outcome.miscounted |= delivered > reported || (dry && delivered < reported);
    task.outcome.note +=
        "%d wanted, %d reported, %d delivered".formatted(wanted, reported, delivered);
    return reported >= wanted && delivered >= reported;
  }

  /** Then moves the other selected messages out, which shows how many were really removed. */
  private boolean remove(BitSet selected, int wanted, int maximum) throws Exception {
    int least = ledger.owed(selected).cardinality();
    int most = least + ledger.optional(selected).cardinality();
    int removed = call(queue, () -> queue.removeMatchingMessages(selector, maximum));
    task.outcome.note = removed + " of " + wanted + " removed; the rest: ";
    task.outcome.miscounted = removed > work.maximum();
    if (!transfer(
        selected, least - removed, () -> queue.moveMatchingMessagesTo(selector, target))) {
      task.cancelled = true; // the ledger cannot tell which messages are left
      return false;
    }
    task.outcome.miscounted |= removed + task.outcome.count > most;
    BitSet gone = ledger.owed(selected);
    gone.or(ledger.optional(selected));
    gone.stream().forEach(id -> ledger.received(id, false));
    return removed >= wanted;
  }

  /** Dead-letters messages and retries them. Later consumers of the queue must receive them. */
  private boolean retry() throws Exception {
    QueueViewMBean deadLetters = view(DEAD_LETTERS);
    BitSet rejected = reject();
    while (!task.cancelled && deadLetters.getQueueSize() < rejected.cardinality()) {
      Thread.sleep(Clients.POLL_MILLIS);
    }
    rejected.stream().forEach(ledger::sending);
    int reported = call(queue, deadLetters::retryMessages);
    long left = deadLetters.getQueueSize();
    task.outcome.miscounted = reported + left != rejected.cardinality();
    task.outcome.note = "%d dead letters, %d left".formatted(rejected.cardinality(), left);
    rejected.stream().forEach(ledger::confirmed);
    task.cancelled |= left > 0; // the ledger cannot tell which messages are back
    return !task.cancelled;
  }

  /** Returns the persistent ones of the rejected messages. The broker discards the others. */
  private BitSet reject() throws JMSException {
    ledger.consumed = ledger.shuffled = ledger.retried = true;
    BitSet all = clients.scenario.select(message -> true);
    int count = Math.min(Math.min(work.maximum(), 2000), ledger.owed(all).cardinality());
    Receiver receiver = clients.open(work.queue(), Ack.TRANSACTED);
    receiver.connection().getRedeliveryPolicy().setMaximumRedeliveries(0);
    receiver.connection().getRedeliveryPolicy().setPreDispatchCheck(false);
    BitSet rejected = new BitSet();
    while (!task.cancelled && rejected.cardinality() < count) {
      Message message = receiver.consumer().receive(Clients.POLL_MILLIS);
      if (message != null) {
        int id = clients.idOf(message);
        task.outcome.duplicated += ledger.received(id, false) == Receipt.SURPLUS ? 1 : 0;
        rejected.set(id);
        receiver.session().rollback();
        task.progress();
      }
    }
    receiver.connection().close();
    rejected.andNot(clients.nonPersistent);
    return rejected;
  }

  /** The operation makes progress as long as the counters of {@code watched} rise. */
  private int call(QueueViewMBean watched, Callable<Integer> operation) throws Exception {
    FutureTask<Integer> result = new FutureTask<>(operation);
    Thread thread = Run.spawn(result);
    long counted = -1;
    while (!result.isDone() && !task.cancelled) {
      long now = watched.getEnqueueCount() + watched.getDequeueCount();
      if (now > counted && now < 10L * clients.scenario.messages().size()) {
        counted = now;
        task.progress();
      }
      MILLISECONDS.timedJoin(thread, 200);
    }
    task.outcome.count = result.get(0, MILLISECONDS);
    task.progress();
    return task.outcome.count;
  }

  /** Creates the queue if it is missing. */
  private QueueViewMBean view(Source source) throws Exception {
    String name = source.destination().name();
    server.invoke(
        objectName(""), "addQueue", new Object[] {name}, new String[] {String.class.getName()});
    ObjectName bean = objectName(",destinationType=Queue,destinationName=" + name);
    return JMX.newMBeanProxy(server, bean, QueueViewMBean.class);
  }

  private static ObjectName objectName(String suffix) throws MalformedObjectNameException {
    return new ObjectName("org.apache.activemq:type=Broker,brokerName=localhost" + suffix);
  }
}
