package io.levee.activemq.admin;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.CursorMembers;
import io.levee.activemq.host.PrivateMembers;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.AbstractRegion;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactory;
import org.apache.activemq.broker.region.DestinationFactoryImpl;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.store.MessageStore;
import org.apache.activemq.store.PersistenceAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the broker create each queue of the store as an {@link EditableQueue}. */
public final class QueueFactory extends DestinationFactoryImpl {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  private final BrokerService service;
  private final boolean looksAhead;

  private QueueFactory(BrokerService service, PersistenceAdapter adapter, boolean looksAhead) {
    super(service, service.getTaskRunnerFactory(), adapter);
    this.service = service;
    this.looksAhead = looksAhead;
  }

  /** Call before the first queue is created. Leaves a custom destination factory in place. */
  public static void install(BrokerService broker, boolean looksAhead) {
    try {
      PrivateMembers.requireAll();
      CursorMembers.requireAll();
      if (broker.getRegionBroker() instanceof RegionBroker regions
          && regions.getQueueRegion() instanceof AbstractRegion queues) {
        DestinationFactory stock = PrivateMembers.destinationFactory(regions);
        if (stock.getClass() == DestinationFactoryImpl.class) {
          QueueFactory own =
              new QueueFactory(
                  broker, ((DestinationFactoryImpl) stock).getPersistenceAdapter(), looksAhead);
          own.setRegionBroker(regions);
          CursorMembers.replaceFactory(queues, stock, own);
        }
      }
    } catch (IOException | IllegalAccessException e) {
      LOG.warn(
          "JMX operations reach only the messages that fit into memory. Use the levee command for"
              + " larger queues.",
          e);
    }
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
