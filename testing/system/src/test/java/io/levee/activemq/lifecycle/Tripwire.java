package io.levee.activemq.lifecycle;

import static org.awaitility.Awaitility.await;

import io.levee.Tasks.Action;
import io.levee.system.TestBroker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.SessionInfo;
import org.apache.activemq.command.TransactionId;

/** A plug-in that runs an action once, in the middle of a client's request. */
final class Tripwire implements BrokerPlugin {

  enum Point {
    BEFORE_SEND,
    AFTER_SEND,
    BEFORE_SUBSCRIBE,
    BEFORE_COMMIT,
    BEFORE_PREPARE,
    BEFORE_ROLLBACK,
    BEFORE_SESSION_CLOSE,
    BROKER_START,
    PORTS_OPEN
  }

  private record Armed(Point point, Action action, CompletableFuture<Void> done) {}

  private final AtomicReference<Armed> armed = new AtomicReference<>();

  /** Returns a future that completes when {@code action} has run. */
  CompletableFuture<Void> arm(Point point, Action action) {
    Armed next = new Armed(point, action, new CompletableFuture<>());
    armed.set(next);
    return next.done();
  }

  private void pass(Point point, BrokerService broker) throws Exception {
    Armed current = armed.get();
    if (current == null || current.point() != point || !armed.compareAndSet(current, null)) {
      return;
    }
    if (point != Point.BROKER_START && point != Point.PORTS_OPEN) {
      delayStopUntilDisconnected(broker);
    }
    try {
      current.action().run();
      current.done().complete(null);
    } catch (Exception e) {
      current.done().completeExceptionally(e);
      throw e;
    }
  }

  /** A broker that is already stopping sends no reply anyway, which would hide a wrong one. */
  private static void delayStopUntilDisconnected(BrokerService broker) {
    int clients = broker.getCurrentConnections();
    broker.addPreShutdownHook(() ->
        await().atMost(TestBroker.LIMIT).until(() -> broker.getCurrentConnections() < clients));
  }

  @Override
  public Broker installPlugin(Broker broker) {
    return new BrokerFilter(broker) {
      @Override
      public void start() throws Exception {
        pass(Point.BROKER_START, getBrokerService());
        super.start();
      }

      @Override
      public void brokerServiceStarted() {
        super.brokerServiceStarted();
        try {
          pass(Point.PORTS_OPEN, getBrokerService());
        } catch (Exception e) {
          throw new IllegalStateException(e);
        }
      }

      @Override
      public void send(ProducerBrokerExchange producer, Message message) throws Exception {
        pass(Point.BEFORE_SEND, getBrokerService());
        super.send(producer, message);
        pass(Point.AFTER_SEND, getBrokerService());
      }

      @Override
      public Subscription addConsumer(ConnectionContext context, ConsumerInfo info)
          throws Exception {
        pass(Point.BEFORE_SUBSCRIBE, getBrokerService());
        return super.addConsumer(context, info);
      }

      @Override
      public void removeSession(ConnectionContext context, SessionInfo info) throws Exception {
        pass(Point.BEFORE_SESSION_CLOSE, getBrokerService());
        super.removeSession(context, info);
      }

      @Override
      public int prepareTransaction(ConnectionContext context, TransactionId id) throws Exception {
        pass(Point.BEFORE_PREPARE, getBrokerService());
        return super.prepareTransaction(context, id);
      }

      @Override
      public void commitTransaction(ConnectionContext context, TransactionId id, boolean onePhase)
          throws Exception {
        pass(Point.BEFORE_COMMIT, getBrokerService());
        super.commitTransaction(context, id, onePhase);
      }

      @Override
      public void rollbackTransaction(ConnectionContext context, TransactionId id)
          throws Exception {
        pass(Point.BEFORE_ROLLBACK, getBrokerService());
        super.rollbackTransaction(context, id);
      }
    };
  }
}
