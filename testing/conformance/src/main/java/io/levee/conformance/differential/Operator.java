package io.levee.conformance.differential;

import io.levee.conformance.differential.Scenario.AckMode;
import io.levee.conformance.differential.Scenario.ClientSpec;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.TransactionContext;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;

/** The client that browses, schedules, recovers XA branches and drains the queues. */
final class Operator {

  private final Execution run;
  private final Link link;
  private final Session session;

  Operator(Execution run) throws Exception {
    this.run = run;
    link =
        new Link(
            "operator",
            new ClientSpec(AckMode.AUTO, false, false, false),
            run.broker(),
            run.trace());
    session = link.connection().createSession(false, Session.AUTO_ACKNOWLEDGE);
  }

  Link link() {
    return link;
  }

  /** Only Levee defines where non-persistent messages come among the others, so they come last. */
  void browse(Queue queue, String selector) throws Exception {
    run.settle();
    link.activate();
    List<ActiveMQMessage> shown =
        ReferenceBrowse.appliesTo(queue)
            ? ReferenceBrowse.of(queue, selector)
            : browseAsClient((ActiveMQQueue) queue.getActiveMQDestination(), selector);
    shown.sort(Comparator.comparing(message -> !message.isPersistent()));
    for (ActiveMQMessage message : shown) {
      run.trace().observe("browsed " + Payload.describe(message));
    }
  }

  private List<ActiveMQMessage> browseAsClient(ActiveMQQueue queue, String selector)
      throws JMSException {
    List<ActiveMQMessage> shown = new ArrayList<>();
    try (QueueBrowser browser = session.createBrowser(queue, selector)) {
      for (Enumeration<?> messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
        if (messages.nextElement() instanceof ActiveMQMessage message) {
          shown.add(message);
        }
      }
    }
    return shown;
  }

  /** The prepared branches, in name order. */
  List<Xid> recover() throws XAException {
    XAResource resource = new TransactionContext(link.connection());
    Map<String, Xid> prepared = new TreeMap<>();
    for (Xid xid : resource.recover(XAResource.TMSTARTRSCAN)) {
      prepared.put(new String(xid.getGlobalTransactionId(), StandardCharsets.UTF_8), xid);
    }
    prepared.keySet().forEach(name -> run.trace().observe("in doubt " + name));
    return List.copyOf(prepared.values());
  }

  void schedule(Address to, List<Payload> payloads, long delay, int repeat, boolean transacted)
      throws JMSException {
    try (Session own = link.connection().createSession(transacted, Session.AUTO_ACKNOWLEDGE)) {
      MessageProducer producer = own.createProducer(to.destination());
      for (Payload payload : payloads) {
        Message message = payload.create(own);
        message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, delay);
        if (repeat > 0) {
          message.setIntProperty(ScheduledMessage.AMQ_SCHEDULED_REPEAT, repeat);
          message.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_PERIOD, 1);
        }
        producer.send(message, payload.deliveryMode(), payload.priority(), 0);
      }
      if (transacted) {
        own.commit();
      }
    }
    link.roundTrip();
  }

  /** Has the scheduler send a copy of each pending job to a queue. */
  void listJobs() throws JMSException {
    Message request = session.createMessage();
    request.setStringProperty(
        ScheduledMessage.AMQ_SCHEDULER_ACTION, ScheduledMessage.AMQ_SCHEDULER_ACTION_BROWSE);
    request.setJMSReplyTo(new ActiveMQQueue("jobs"));
    session
        .createProducer(new ActiveMQTopic(ScheduledMessage.AMQ_SCHEDULER_MANAGEMENT_DESTINATION))
        .send(request);
  }

  void delete(Address address) throws JMSException {
    link.connection().destroyDestination(address.destination());
  }

  void drain(Queue queue) throws Exception {
    try (MessageConsumer consumer = session.createConsumer(queue.getActiveMQDestination())) {
      for (Message message = next(consumer); message != null; message = next(consumer)) {
        run.trace().observe("drained " + Payload.describe((ActiveMQMessage) message));
      }
    }
  }

  private Message next(MessageConsumer consumer) throws Exception {
    Message message = consumer.receiveNoWait();
    if (message != null) {
      return message;
    }
    run.settle();
    link.activate();
    return consumer.receiveNoWait();
  }
}
