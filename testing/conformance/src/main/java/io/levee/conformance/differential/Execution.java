package io.levee.conformance.differential;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.cursors.PendingMessageCursor;
import org.apache.activemq.command.ActiveMQMessage;

/** One run of a scenario on one store. Broker and clients are idle between steps. */
final class Execution {

  private final Scenario scenario;
  private final ScenarioBroker broker;
  private final Trace trace;
  private final int timeScale;
  private final List<Client> clients = new ArrayList<>();
  private Operator operator;

  Execution(Scenario scenario, ScenarioBroker broker, Trace trace, int timeScale) {
    this.scenario = scenario;
    this.broker = broker;
    this.trace = trace;
    this.timeScale = timeScale;
  }

  void run() throws Exception {
    try {
      broker.start();
      operator = new Operator(this);
      for (Scenario.ClientSpec spec : scenario.clients()) {
        clients.add(new Client("client" + clients.size(), spec, broker, trace));
      }
      for (Step step : scenario.steps()) {
        trace.beginStep();
        if (broker.hasPreparedBranches()) {
          trace.note(Trace.IN_DOUBT);
        }
        apply(step);
        settle();
        noteQueues();
      }
    } finally {
      try {
        for (Link link : links()) {
          link.abandon();
        }
      } finally {
        broker.stop();
      }
    }
  }

  private void noteQueues() {
    for (Queue queue : broker.destinations(Queue.class)) {
      PendingMessageCursor cursor = queue.getMessages();
      if (queue instanceof ReferenceQueue && cursor.size() > 0) {
        if (!cursor.hasSpace()) {
          trace.note(Trace.MEMORY_FULL);
        }
        if (queue.isPrioritizedMessages()
            && !cursor.isCacheEnabled()
            && (cursor.size() > queue.getMaxPageSize()
                || broker.has(Scenario.Setting.LOW_MEMORY))) {
          trace.note(Trace.PRIORITIES_UNCACHED);
        }
      }
    }
  }

  private void apply(Step step) throws Exception {
    try {
      step.apply(this);
      trace.cover(step.getClass().getSimpleName());
    } catch (JMSException | XAException e) {
      trace.observe("throws", e);
    }
  }

  Client client(int index) throws JMSException {
    Client client = clients.get(index);
    client.link().activate();
    return client;
  }

  Operator operator() throws JMSException {
    operator.link().activate();
    return operator;
  }

  ScenarioBroker broker() {
    return broker;
  }

  Trace trace() {
    return trace;
  }

  Deadline deadline(long millis) {
    return new Deadline(System.currentTimeMillis(), millis * timeScale);
  }

  /** Returns when nothing is in transit and no queue has work left. */
  void settle() throws Exception {
    boolean busy;
    do {
      busy = false;
      for (Link link : links()) {
        busy |= link.flush();
      }
    } while (busy || broker.dispatch());
  }

  void receive(int index, int count) throws Exception {
    // ActiveMQ visits the topics of a subscription in hash order. Only the order within each topic
    // is defined, so such a consumer takes and acknowledges everything at once.
    boolean unordered = clients.get(index).readsSeveralTopics();
    List<ActiveMQMessage> messages = new ArrayList<>();
    while (unordered || messages.size() < count) {
      ActiveMQMessage message = client(index).poll();
      settle();
      if (message != null) {
        messages.add(message);
      } else if (!clients.get(index).hasPrefetched()) { // skipping expired ones makes room for more
        break;
      }
    }
    if (unordered) {
      messages.sort(Comparator.comparing(message -> message.getDestination().toString()));
    }
    for (ActiveMQMessage message : messages) {
      trace.observe("client" + index + " received " + Payload.describe(message));
    }
    if (unordered) {
      client(index).complete(Step.Outcome.COMMIT);
    }
  }

  void closeConsumers() throws Exception {
    for (int i = 0; i < clients.size(); i++) {
      client(i).closeConsumer();
      settle();
    }
  }

  void stopBroker() throws Exception {
    links().forEach(link -> link.relay().suspend());
    broker.stop();
  }

  /** Starts the stopped broker and reconnects the clients, one after the other. */
  void startAgain() throws Exception {
    startAgain(0, () -> {});
  }

  private void startAgain(int waiting, Await.Action afterReconnect) throws Exception {
    for (Link link : links()) {
      link.cut();
    }
    operator.link().close();
    broker.start();
    broker.awaitDueJobs();
    operator = new Operator(this);
    for (Client client : clients) {
      client.reconnect();
      if (client == clients.get(waiting)) {
        afterReconnect.run();
      }
    }
  }

  void loseReply(int index, Step request, boolean restart) throws Exception {
    Link link = client(index).link();
    AtomicBoolean lost = new AtomicBoolean();
    link.relay()
        .loseRepliesWhile(() -> {
          lost.set(true);
          return true;
        });
    Future<Void> call =
        Await.inBackground(() -> {
          apply(request);
          link.roundTrip(); // an asynchronous request has no reply of its own
        });
    Await.until(lost::get);
    link.cut();
    if (restart) {
      stopBroker();
      startAgain(index, call::get);
    } else {
      client(index).reconnect();
      call.get();
    }
  }

  void resolve(boolean commit, boolean byOwner) throws JMSException, XAException {
    List<Xid> prepared = operator().recover();
    if (prepared.isEmpty()) {
      return;
    }
    Xid branch = prepared.get(0);
    Link link = operator.link();
    for (Client client : clients) {
      if (client.history().resolved(branch, byOwner) && byOwner) {
        link = client.link();
      }
    }
    link.resolve(branch, commit);
  }

  void drain() throws Exception {
    for (Client client : clients) {
      client.close();
      settle();
    }
    for (Xid branch : operator().recover()) {
      operator.link().resolve(branch, true);
    }
    for (Client client : clients) {
      client.openForDrain();
      settle();
    }
    for (int i = 0; i < clients.size(); i++) {
      receive(i, Integer.MAX_VALUE);
    }
    if (broker.has(Scenario.Setting.SCHEDULER)) {
      operator().listJobs();
    }
    // Dead-letter queues come last, because draining a queue expires messages.
    for (boolean deadLetters : List.of(false, true)) {
      for (Queue queue : broker.destinations(Queue.class)) {
        if (queue.getName().contains("DLQ") == deadLetters) {
          operator().drain(queue);
        }
      }
    }
  }

  private List<Link> links() {
    return Stream.concat(
            clients.stream().map(Client::link), Stream.ofNullable(operator).map(Operator::link))
        .toList();
  }
}
