package io.levee.faults.xa;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.engine.Engine;
import io.levee.faults.history.Body;
import io.levee.faults.history.Item;
import io.levee.faults.xa.OrderTransaction.Messages;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.ContentWriter;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.StoreTransaction;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;
import org.apache.activemq.broker.BrokerService;

/** The role of Levee in a process that is halted. */
enum Rig {
  /** The embedded store, an {@code XAResource} by itself; halted at its writes. */
  STORE,
  /** An ActiveMQ broker on the store, with JMS clients; halted at the calls of its resources. */
  BROKER;

  /** Levee in this process. */
  interface Node {

    /** Stores the orders in one transaction. */
    void offer(List<Item> orders) throws Exception;

    Messages openSession(SplittableRandom random) throws Exception;

    XAResource recoveryResource() throws Exception;

    void stop() throws Exception;
  }

  Node open(Path directory) throws Exception {
    return this == STORE ? new Embedded(storeIn(directory)) : new Broker(directory);
  }

  Path storeIn(Path directory) {
    return directory.resolve(this == STORE ? "levee" : "levee/store");
  }

  private static final class Embedded implements Node {

    /** From this size on, a body is streamed into the store before the transaction takes it. */
    private static final int STREAMED_BYTES = 1 << 20;

    private record Order(Item item, Position position) {}

    private final MessageStore store;
    private final XaResourceManager resources;
    private final Queue<Order> offered = new ConcurrentLinkedQueue<>();

    Embedded(Path directory) {
      Engine engine = LevelDbEngine.open(directory, StoreFiles.ENGINE_OPTIONS).engine();
      store = LevelDbMessageStore.open(Halt.atWrites(engine), StoreFiles.OPTIONS);
      resources = new XaResourceManager(store);
    }

    @Override
    public void offer(List<Item> orders) {
      store.declare(Destination.queue(XaOrders.ORDERS));
      store.declare(Destination.queue(XaOrders.INVOICES));
      StoreTransaction work = store.begin();
      for (Item order : orders) {
        work.enqueue(Destination.queue(order.queue()), message(XaOrders.bodyOf(order)));
      }
      for (var stored : work.commit().outcomes()) {
        offered.add(new Order(orders.get(offered.size()), stored.position().orElseThrow()));
      }
    }

    private Message message(byte[] body) {
      if (body.length < STREAMED_BYTES) {
        return Message.of(Bytes.EMPTY, Bytes.wrap(body));
      }
      try (ContentWriter writer = store.newContent()) {
        writer.write(body, 0, body.length);
        return Message.of(Bytes.EMPTY, writer.finish());
      }
    }

    @Override
    public Messages openSession(SplittableRandom random) {
      XaSession session = resources.openSession();
      XAResource resource = observe(session);
      return new Messages() {
        private Order taken;

        @Override
        public XAResource resource() {
          return resource;
        }

        @Override
        public Optional<Item> receive(Consumer<String> notes) {
          taken = offered.poll();
          if (taken != null) {
            session.transaction().acknowledge(taken.position());
          }
          return Optional.ofNullable(taken).map(Order::item);
        }

        @Override
        public void send(Item invoice, int bytes, Consumer<String> notes) {
          Message message = message(Body.of(invoice, bytes));
          session.transaction().enqueue(Destination.queue(invoice.queue()), message);
        }

        @Override
        public void rolledBack() {
          offered.add(taken);
        }
      };
    }

    @Override
    public XAResource recoveryResource() {
      return observe(resources.openSession());
    }

    private static XAResource observe(XaSession session) {
      return ObservedResource.named("store", session.resource(), Halt.probe("store", false));
    }

    @Override
    public void stop() {
      store.close();
    }
  }

  private static final class Broker implements Node {

    private static final String URL = "vm://crash?create=false";
    private static final Probe PROBE = Halt.probe("broker", true);

    private final BrokerService broker = new BrokerService();
    private final ActiveMQXAConnectionFactory clients = new ActiveMQXAConnectionFactory(URL);

    Broker(Path directory) throws Exception {
      LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
      adapter.setDirectory(directory.resolve("levee").toFile());
      adapter.setDiskReserve("0");
      broker.setBrokerName("crash");
      broker.setDataDirectoryFile(directory.resolve("broker").toFile());
      broker.setPersistenceAdapter(adapter);
      broker.setUseJmx(false);
      broker.setUseShutdownHook(false);
      broker.setAdvisorySupport(false);
      broker.start();
      broker.waitUntilStarted();
      clients.setWatchTopicAdvisories(false);
      clients.getPrefetchPolicy().setAll(1); // so that no session keeps orders from the others
      RedeliveryPolicy redelivery = clients.getRedeliveryPolicy();
      redelivery.setMaximumRedeliveries(RedeliveryPolicy.NO_MAXIMUM_REDELIVERIES);
      redelivery.setInitialRedeliveryDelay(0);
      redelivery.setRedeliveryDelay(0);
    }

    @Override
    public void offer(List<Item> orders) throws JMSException {
      JmsMessages.offer(URL, orders);
    }

    @Override
    public Messages openSession(SplittableRandom random) throws JMSException {
      return new JmsMessages(
          connect(), PROBE, Optional.of(XaOrders.ORDERS), Duration.ofMinutes(1), random);
    }

    @Override
    public XAResource recoveryResource() throws JMSException {
      return JmsMessages.resource(connect(), PROBE);
    }

    private XASession connect() throws JMSException {
      XAConnection connection = clients.createXAConnection();
      connection.start();
      return connection.createXASession();
    }

    @Override
    public void stop() throws Exception {
      broker.stop(); // ends the connections too
    }
  }
}
