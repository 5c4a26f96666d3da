package io.levee.activemq.admin;

import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.DeferredFactory;
import io.levee.activemq.host.PrivateMembers;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactory;
import org.apache.activemq.broker.region.DestinationFactoryImpl;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.MessageStore;

/** Makes the broker create each queue of the store as an {@link EditableQueue}. */
public final class QueueFactory extends DestinationFactoryImpl {

  private final BrokerService service;
  private final boolean looksAhead;

  private QueueFactory(BrokerService service, boolean looksAhead) throws IOException {
    super(service, service.getTaskRunnerFactory(), service.getPersistenceAdapter());
    this.service = service;
    this.looksAhead = looksAhead;
  }

  /** Call when the broker gets its adapter. Leaves a custom destination factory in place. */
  public static void install(BrokerService broker, BooleanSupplier looksAhead) {
    DestinationFactory current = PrivateMembers.destinationFactory(broker);
    if (current == null || current instanceof DeferredFactory || isStock(current)) {
      broker.setDestinationFactory(
          new DeferredFactory(() -> new QueueFactory(broker, looksAhead.getAsBoolean())));
    }
  }

  /** Call when the broker has built its regions, whose factory is final. */
  public static void requireInstalled(BrokerService broker) throws IOException {
    if (isStock(PrivateMembers.destinationFactory(broker))) {
      throw new IOException(
          "The broker uses ActiveMQ's own destination factory, whose queues cannot move messages atomically. Do not set a DestinationFactoryImpl. With a persistenceFactory, call getPersistenceAdapter() before getBroker().");
    }
  }

  private static boolean isStock(DestinationFactory factory) {
    return factory != null && factory.getClass() == DestinationFactoryImpl.class;
  }

  @Override
  public Destination createDestination(
      ConnectionContext context, ActiveMQDestination name, DestinationStatistics all)
      throws Exception {
    if (!(name instanceof ActiveMQQueue persistent)) {
      return super.createDestination(context, name, all);
    }
    MessageStore store = persistenceAdapter.createQueueMessageStore(persistent);
    Queue queue =
        store instanceof QueueStoreAdapter own
            ? new EditableQueue(service, name, own, all, looksAhead)
            : new Queue(service, name, store, all, taskRunnerFactory);
    configureQueue(queue, name);
    queue.initialize();
    return queue;
  }
}
