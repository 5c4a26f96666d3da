package io.levee.faults.embedded.child;

import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.check.Prefix.Mode;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.system.Child;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.DtxStore;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/**
 * The only client of a new broker. It records its calls as a {@link Writer} does, and ends with the
 * one that gets a chosen {@link Confirmation}. It closes nothing, because that could cause an
 * fsync.
 */
final class IdleClient {

  static final String LOG_TOPIC = "log";

  private static final ActiveMQQueue QUEUE = new ActiveMQQueue("orders");
  private static final ActiveMQTopic TOPIC = new ActiveMQTopic("news");
  private static final ActiveMQTopic VIRTUAL = new ActiveMQTopic("VirtualTopic.news");
  private static final ActiveMQQueue COPIES = new ActiveMQQueue("Consumer.a.VirtualTopic.news");
  private static final int SMALL_BYTES = 100;
  private static final int LARGE_BYTES = 5 << 20;

  private final BrokerFrontEnd broker;
  private final String read;
  private final String branch;
  private final Xid xid;
  private final Cell subscription;
  private final ActiveMQConnection connection;
  private Session session;
  private int counter;

  /** A message that is not sent yet, and what a read finds once it is stored. */
  private record Send(Destination destination, Message message, Cell cell) {}

  /** {@code read} is the name of the read that has found the store empty. */
  IdleClient(BrokerFrontEnd broker, String read) throws JMSException {
    this.broker = broker;
    this.read = read;
    branch = "w0." + read + ".x0";
    xid = BrokerFrontEnd.xid(branch);
    subscription = Names.subscription(TOPIC.getPhysicalName(), "w0:" + read);
    connection = connect(new ActiveMQConnectionFactory(broker.url()));
    connection.setClientID("w0");
    connection.start();
    session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
  }

  private static ActiveMQConnection connect(ActiveMQConnectionFactory factory) throws JMSException {
    factory.setWatchTopicAdvisories(false);
    factory.setSendAcksAsync(false);
    return (ActiveMQConnection) factory.createConnection();
  }

  void obtain(Confirmation confirmation) throws Exception {
    switch (confirmation) {
      case SEND -> store(message(QUEUE));
      case LARGE_SEND -> store(message(QUEUE, QUEUE.getPhysicalName(), LARGE_BYTES, 0));
      case LOG_APPEND -> store(message(new ActiveMQTopic(LOG_TOPIC), LOG_TOPIC, SMALL_BYTES, 0));
      case FAN_OUT -> {
        session.createConsumer(COPIES).close();
        store(message(VIRTUAL, COPIES.getPhysicalName(), SMALL_BYTES, 0));
      }
      case DELAYED_SEND -> store(delayed(Names.LATER));
      // Equal parts count once. The oracle would take a second copy for a duplicate.
      case DELAYED_FAN_OUT -> store(delayed(Names.LATER + "," + Names.LATER));
      case REMOVE_JOB -> {
        Cell job = store(delayed(Names.LATER));
        var scheduler = broker.service().getJobSchedulerStore().getJobScheduler(Contents.SCHEDULER);
        String id = scheduler.getAllJobs().get(0).getJobId();
        record(Mode.SYNC, "-" + job, () -> scheduler.remove(id));
      }
      case REMOVE_QUEUE ->
          record(
              Mode.SYNC, "-" + store(message(QUEUE)), () -> connection.destroyDestination(QUEUE));
      case ACK -> acknowledge(store(message(QUEUE)), session.createConsumer(QUEUE));
      case COMMIT -> {
        Cell received = store(message(QUEUE));
        session = connection.createSession(Session.SESSION_TRANSACTED);
        record(Mode.SYNC, move(received), session::commit);
      }
      case SUBSCRIBE -> subscribe();
      case UNSUBSCRIBE -> {
        subscribe().close();
        record(Mode.SYNC, "-" + subscription, () -> session.unsubscribe(read));
      }
      case TOPIC_SEND, TOPIC_ACK -> {
        MessageConsumer subscriber = subscribe();
        Cell sent = store(message(TOPIC, TOPIC.getPhysicalName(), SMALL_BYTES, 0));
        if (confirmation == Confirmation.TOPIC_ACK) {
          acknowledge(sent, subscriber);
        }
      }
      case XA_ONE_PHASE, XA_PREPARE, XA_COMMIT, XA_ROLLBACK, XA_HEURISTIC, XA_FORGET ->
          runBranch(confirmation);
    }
  }

  private void runBranch(Confirmation last) throws Exception {
    Cell received = store(message(QUEUE));
    var xa = (ActiveMQXAConnection) connect(new ActiveMQXAConnectionFactory(broker.url()));
    xa.start();
    XASession xaSession = xa.createXASession();
    XAResource resource = xaSession.getXAResource();
    session = xaSession;
    resource.start(xid, XAResource.TMNOFLAGS);
    String changes = move(received);
    resource.end(xid, XAResource.TMSUCCESS);
    if (last == Confirmation.XA_ONE_PHASE) {
      record(Mode.SYNC, changes, () -> resource.commit(xid, true));
      return;
    }
    record(Mode.PREPARE, branch + " " + changes, () -> resource.prepare(xid));
    if (last == Confirmation.XA_COMMIT) {
      record(Mode.COMMIT, branch, () -> resource.commit(xid, false));
    } else if (last == Confirmation.XA_ROLLBACK) {
      record(Mode.ROLLBACK, branch, () -> resource.rollback(xid));
    } else if (last != Confirmation.XA_PREPARE) {
      DtxStore branches = broker.store().dtx(); // as the MBean and levee xa do
      BranchId id = branches.list(0, 1).items().get(0).id();
      Cell forced = new Cell(branch, Names.BRANCH + BranchInfo.State.FORCED_ROLLBACK);
      record(Mode.ROLLBACK, branch + " +" + forced, () -> branches.forceRollback(id));
      if (last == Confirmation.XA_FORGET) {
        record(Mode.SYNC, "-" + forced, () -> branches.forget(id));
      }
    }
  }

  private MessageConsumer subscribe() throws Exception {
    List<MessageConsumer> made = new ArrayList<>();
    record(
        Mode.SYNC,
        "+" + subscription,
        () -> made.add(session.createDurableSubscriber(TOPIC, read)));
    return made.get(0);
  }

  private void acknowledge(Cell stored, MessageConsumer consumer) throws Exception {
    record(Mode.SYNC, "-" + stored, receive(consumer)::acknowledge);
  }

  /** Receives one message and sends another in the open transaction. Returns its changes. */
  private String move(Cell stored) throws JMSException {
    receive(session.createConsumer(QUEUE));
    Send result = message(new ActiveMQQueue("results"));
    send(result);
    return "-" + stored + " +" + result.cell();
  }

  private static Message receive(MessageConsumer consumer) throws JMSException {
    Message message = consumer.receive(BrokerFrontEnd.TIMEOUT_MILLIS);
    Finding.STALLED.unless(message != null, "The broker dispatches no message to " + consumer);
    return message;
  }

  private Send message(ActiveMQQueue queue) throws JMSException {
    return message(queue, queue.getPhysicalName(), SMALL_BYTES, 0);
  }

  private Send delayed(String queues) throws JMSException {
    return message(new ActiveMQQueue(queues), Names.LATER, SMALL_BYTES, Writer.NEVER_MILLIS);
  }

  private Send message(Destination destination, String storedIn, int size, long delayMillis)
      throws JMSException {
    String name = Names.message("w0", read, ++counter, delayMillis);
    byte[] body = new byte[size];
    new SplittableRandom(counter).nextBytes(body);
    return new Send(
        destination,
        BrokerFrontEnd.message(session, name, body, delayMillis),
        Names.cell(storedIn, name, body));
  }

  private Cell store(Send send) throws Exception {
    record(Mode.SYNC, "+" + send.cell(), () -> send(send));
    return send.cell();
  }

  private void send(Send send) throws JMSException {
    session.createProducer(null).send(send.destination(), send.message());
  }

  private void record(Mode mode, String changes, Child.Task call) throws Exception {
    String subject = "w0." + read + ".t" + ++counter;
    Output.entry(read + "/w0", subject, Event.WRITE, mode + " " + changes);
    call.run();
    Output.entry(read + "/w0", subject, Event.COMMITTED, "0");
  }
}
