package io.levee.activemq.admin;

import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.host.DeferredFactory;
import io.levee.activemq.host.GuardedTopic;
import io.levee.activemq.host.PrivateMembers;
import io.levee.activemq.host.SelectorGuard;
import io.levee.activemq.limit.DestinationSettings;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.apache.activemq.advisory.AdvisorySupport;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactory;
import org.apache.activemq.broker.region.DestinationFactoryImpl;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.TempQueue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.broker.region.policy.DispatchPolicy;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTempQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.store.MessageStore;

/**
 * Makes the broker create each queue of the store as an {@link EditableQueue}, and gives the
 * selectors of every destination a {@link SelectorGuard}.
 */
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
    DestinationSettings.filteredTargets(service).forEach(SelectorGuard::install);
    return switch (name) {
      case ActiveMQQueue queue -> {
        MessageStore store = persistenceAdapter.createQueueMessageStore(queue);
        yield initialized(
            store instanceof QueueStoreAdapter own
                ? new EditableQueue(service, name, own, all, looksAhead)
                : new Queue(service, name, store, all, taskRunnerFactory));
      }
      case ActiveMQTempQueue temporary when temporary.getConnectionId() == null ->
          super.createDestination(context, name, all); // which newer versions refuse
      case ActiveMQTempQueue _ ->
          initialized(
              new TempQueue(service, name, null, all, taskRunnerFactory) {
                @Override
                public boolean iterate() {
                  getConsumers().forEach(SelectorGuard::install);
                  return super.iterate();
                }

                @Override
                public void addSubscription(ConnectionContext from, Subscription consumer)
                    throws Exception {
                  SelectorGuard.install(consumer);
                  super.addSubscription(from, consumer);
                }
              });
      case ActiveMQTopic stored -> {
        boolean advisory = AdvisorySupport.isAdvisoryTopic(name);
        Topic topic =
            new GuardedTopic(
                service,
                name,
                advisory ? null : persistenceAdapter.createTopicMessageStore(stored),
                all);
        configureTopic(topic, name);
        topic.initialize();
        yield topic;
      }
      default -> { // the class of a temporary topic depends on ActiveMQ's version
        Topic topic = (Topic) super.createDestination(context, name, all);
        DispatchPolicy policy = topic.getDispatchPolicy();
        topic.setDispatchPolicy((message, evaluation, consumers) -> {
          consumers.forEach(SelectorGuard::install);
          return policy.dispatch(message, evaluation, consumers);
        });
        yield topic;
      }
    };
  }

  private Queue initialized(Queue queue) throws Exception {
    configureQueue(queue, queue.getActiveMQDestination());
    queue.initialize();
    return queue;
  }
}
