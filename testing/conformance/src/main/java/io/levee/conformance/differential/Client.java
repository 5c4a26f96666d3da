package io.levee.conformance.differential;

import io.levee.conformance.differential.Scenario.AckMode;
import io.levee.conformance.differential.Scenario.ClientSpec;
import io.levee.conformance.differential.Step.Outcome;
import io.levee.conformance.differential.Step.Subscribe;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.ActiveMQXAConnection;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.XATransactionId;

/** An application with one session, one producer and at most one consumer. */
final class Client {

  private static final String SUBSCRIPTION = "durable";

  /** ActiveMQ's client keeps branches in a static map, so their ids must differ between runs. */
  private final String qualifier = UUID.randomUUID().toString();

  private final String id;
  private final ScenarioBroker broker;
  private final Trace trace;
  private final List<Message> unacknowledged = new ArrayList<>();
  private ClientSpec spec;
  private Link link;
  private Session session;
  private MessageProducer producer;
  private ActiveMQMessageConsumer consumer;
  private Subscribe subscription;
  private Subscribe durable;
  private Xid branch;
  private int branches;
  private ConnectionHistory history;

  Client(String id, ClientSpec spec, ScenarioBroker broker, Trace trace) throws Exception {
    this.id = id;
    this.spec = spec;
    this.broker = broker;
    this.trace = trace;
    open();
  }

  void open() throws Exception {
    link = new Link(id, spec, broker, trace);
    ActiveMQConnection connection = link.connection();
    session =
        switch (spec.mode()) {
          case AUTO -> connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
          case DUPS_OK -> connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
          case CLIENT -> connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
          case INDIVIDUAL ->
              connection.createSession(false, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
          case TRANSACTED -> connection.createSession(true, Session.SESSION_TRANSACTED);
          case XA -> ((ActiveMQXAConnection) connection).createXASession();
        };
    ((ActiveMQSession) session).setSessionAsyncDispatch(false); // XA ignores the factory's setting
    producer = session.createProducer(null);
    consumer = null;
    branch = null;
    history = new ConnectionHistory(trace);
    unacknowledged.clear();
    if (subscription != null) {
      subscribe(subscription);
    }
  }

  ConnectionHistory history() {
    return history;
  }

  Link link() {
    return link;
  }

  void close() throws JMSException, IOException {
    history.completing(!unacknowledged.isEmpty());
    link.activate();
    link.close();
  }

  /** Continues after the connection was cut. */
  void reconnect() throws Exception {
    trace.cover(spec.failover() ? "failover reconnect" : "tcp reconnect");
    if (!spec.failover()) {
      link.close();
      open();
      return;
    }
    history.reconnected(!unacknowledged.isEmpty());
    link.resume();
  }

  /** After its link was closed, connects as a plain consumer of its durable subscription. */
  void openForDrain() throws Exception {
    spec = new ClientSpec(AckMode.AUTO, false, false, false);
    subscription =
        durable == null
            ? null
            : new Subscribe(durable.client(), durable.from(), durable.selector(), 500, true);
    open();
  }

  /** Returns the message's expiration time. */
  long send(Address to, Payload payload, long timeToLive) throws JMSException, XAException {
    enlist();
    history.sent();
    Message message = payload.create(session);
    producer.send(
        to.destination(), message, payload.deliveryMode(), payload.priority(), timeToLive);
    trace.cover("send " + to);
    return message.getJMSExpiration();
  }

  void subscribe(Subscribe request) throws JMSException {
    ActiveMQDestination from = request.from().withPrefetch(request.prefetch());
    subscription = null;
    link.activate();
    consumer =
        (ActiveMQMessageConsumer)
            (request.durable()
                ? session.createDurableSubscriber(
                    (ActiveMQTopic) from, SUBSCRIPTION, request.selector(), false)
                : session.createConsumer(from, request.selector()));
    subscription = request;
    if (request.durable()) {
      durable = request;
    }
  }

  /** ActiveMQ defers closing a consumer until its transaction ends, so that is committed too. */
  void closeConsumer() throws JMSException, XAException {
    if (consumer != null) {
      consumer.close();
      consumer = null;
      subscription = null;
      if (!unacknowledged.isEmpty() && session.getTransacted()) {
        complete(Outcome.COMMIT);
      }
      unacknowledged.clear();
    }
  }

  void unsubscribe() throws JMSException {
    session.unsubscribe(SUBSCRIPTION);
    durable = null;
  }

  boolean hasPrefetched() {
    return consumer != null && consumer.getMessageSize() > 0;
  }

  boolean readsSeveralTopics() {
    return subscription != null
        && subscription.from().isTopic()
        && subscription.from().isMultiple();
  }

  /** Returns the next message that has arrived, or null. */
  ActiveMQMessage poll() throws JMSException, XAException {
    if (consumer == null) {
      return null;
    }
    enlist();
    if (subscription.prefetch() == 0 && !pull()) {
      return null;
    }
    ActiveMQMessage message = (ActiveMQMessage) consumer.receiveNoWait();
    if (message != null) {
      unacknowledged.add(message);
      trace.cover("receive " + spec.mode());
      trace.cover("receive " + subscription.from());
      trace.cover("prefetch " + subscription.prefetch());
      trace.cover(subscription.durable() ? "durable" : "non-durable");
      trace.cover(subscription.selector().isEmpty() ? "no selector" : "selector");
    }
    return message;
  }

  /** The client's own pull blocks forever when the answer is a message it drops as a duplicate. */
  private boolean pull() throws JMSException {
    if (consumer.getMessageSize() == 0) {
      MessagePull pull = new MessagePull();
      pull.setConsumerId(consumer.getConsumerId());
      pull.setDestination(subscription.from().destination());
      pull.setTimeout(-1);
      link.connection().syncSendPacket(pull);
    }
    return consumer.getMessageSize() > 0;
  }

  void complete(Outcome outcome) throws JMSException, XAException {
    history.completing(!unacknowledged.isEmpty());
    try {
      finish(outcome, unacknowledged);
      if (outcome != Outcome.ROLLBACK
          && (spec.mode() == AckMode.XA || spec.mode() == AckMode.TRANSACTED)) {
        history.committed();
        if (endsAtSecondCopy()) {
          trace.note(Trace.RANGE_TO_SECOND_COPY);
        }
      }
    } finally {
      unacknowledged.clear();
    }
  }

  private boolean endsAtSecondCopy() throws JMSException {
    List<String> ids = new ArrayList<>();
    for (Message message : unacknowledged) {
      ids.add(message.getJMSMessageID());
    }
    return !ids.isEmpty() && ids.indexOf(ids.getLast()) < ids.size() - 1;
  }

  private void finish(Outcome outcome, List<Message> received) throws JMSException, XAException {
    if (spec.mode() == AckMode.XA) {
      completeBranch(outcome);
    } else if (spec.mode() == AckMode.TRANSACTED) {
      if (outcome == Outcome.ROLLBACK) {
        session.rollback();
      } else {
        session.commit();
      }
    } else if (outcome == Outcome.ROLLBACK) {
      session.recover();
    } else {
      // Newest first, and only every second one unless committing: individual acks leave gaps.
      for (int i = received.size() - 1; i >= 0; i -= outcome == Outcome.COMMIT ? 1 : 2) {
        received.get(i).acknowledge();
      }
    }
  }

  private void enlist() throws XAException {
    if (spec.mode() == AckMode.XA && branch == null) {
      XATransactionId xid = new XATransactionId();
      xid.setFormatId(1);
      xid.setGlobalTransactionId((id + "-" + ++branches).getBytes(StandardCharsets.UTF_8));
      xid.setBranchQualifier(qualifier.getBytes(StandardCharsets.UTF_8));
      resource().start(xid, XAResource.TMNOFLAGS);
      branch = xid;
    }
  }

  private void completeBranch(Outcome outcome) throws XAException {
    if (branch == null) {
      return;
    }
    Xid xid = branch;
    branch = null;
    XAResource resource = resource();
    try {
      resource.end(xid, XAResource.TMSUCCESS);
    } catch (XAException e) {
      trace.observe("end throws", e);
      resource.rollback(xid);
      return;
    }
    if (outcome == Outcome.ROLLBACK) {
      resource.rollback(xid);
    } else if (outcome == Outcome.COMMIT) {
      resource.commit(xid, true);
    } else {
      int vote = resource.prepare(xid);
      trace.observe("vote " + vote);
      if (vote == XAResource.XA_OK && outcome == Outcome.TWO_PHASE_COMMIT) {
        resource.commit(xid, false);
      } else if (vote == XAResource.XA_OK) {
        history.prepared(xid);
      }
    }
    trace.cover("XA " + outcome);
  }

  private XAResource resource() {
    return ((XASession) session).getXAResource();
  }

  /** Notes in the trace when a connection meets a condition of an {@link IntendedDifference}. */
  static final class ConnectionHistory {

    private final Trace trace;

    /** The connection's prepared branches, and whether each acknowledged anything. */
    private final Map<Xid, Boolean> prepared = new HashMap<>();

    private boolean sent;
    private boolean sentBeforeReconnect;
    private boolean received;
    private boolean reconnected;
    private boolean receivedBeforeReconnect;
    private boolean endedElsewhere;

    ConnectionHistory(Trace trace) {
      this.trace = trace;
    }

    void sent() {
      sent = true;
    }

    void reconnected(boolean hasReceived) {
      reconnected = true;
      sentBeforeReconnect |= sent;
      receivedBeforeReconnect |= hasReceived;
      if (endedElsewhere) {
        trace.note(Trace.STALE_REPLAY);
      }
    }

    void completing(boolean hasReceived) {
      if (receivedBeforeReconnect) {
        trace.note(Trace.RECEIVED_BEFORE_RECONNECT);
      }
      if (sentBeforeReconnect) {
        trace.note(Trace.SENT_BEFORE_RECONNECT);
      }
      if (reconnected && !sent && !hasReceived) {
        trace.note(Trace.EMPTY_AFTER_RECONNECT);
      }
      if (prepared.containsValue(true)) {
        trace.note(hasReceived ? Trace.OVERLAP : Trace.HOLDS);
      }
      received = hasReceived;
      sent = false;
      sentBeforeReconnect = false;
    }

    void committed() {
      if (received && receivedBeforeReconnect) {
        trace.note(Trace.RANGE_AFTER_RECONNECT);
      }
    }

    void prepared(Xid branch) {
      prepared.put(branch, received);
    }

    /** Returns whether the branch was prepared on this connection. */
    boolean resolved(Xid branch, boolean byOwner) {
      boolean own = prepared.remove(branch) != null;
      endedElsewhere |= own && !byOwner;
      return own;
    }
  }
}
