package io.levee.activemq.logtopic;

import io.levee.activemq.host.PrivateMembers;
import java.util.stream.Stream;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.jmx.ManagedRegionBroker;
import org.apache.activemq.broker.region.CompositeDestinationInterceptor;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactoryImpl;
import org.apache.activemq.broker.region.DestinationInterceptor;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;

/**
 * Replaces each newly created topic that has a log with a {@link LoggedTopic}. Plug-ins are
 * installed too late to supply the broker's destination factory. A topic from a custom factory is
 * wrapped instead, to keep its class and settings.
 */
final class LoggedTopicInstaller implements DestinationInterceptor {

  private final RegionBroker regions;
  private final MessageLog log;
  private final ReplayingConsumers consumers;

  LoggedTopicInstaller(RegionBroker regions, MessageLog log, ReplayingConsumers consumers) {
    this.regions = regions;
    this.log = log;
    this.consumers = consumers;
  }

  /**
   * Moves this ahead of the interceptors that wrap topics. Called before a topic may be created,
   * because runtime reconfiguration replaces the list.
   */
  synchronized void install() {
    CompositeDestinationInterceptor all =
        (CompositeDestinationInterceptor) regions.getDestinationInterceptor();
    DestinationInterceptor[] current = all.getInterceptors();
    if (Stream.of(current)
        .takeWhile(LoggedTopicInstaller.class::isInstance)
        .noneMatch(this::equals)) {
      all.setInterceptors(
          Stream.concat(Stream.of(this), Stream.of(current).filter(other -> !equals(other)))
              .toArray(DestinationInterceptor[]::new));
    }
  }

  @Override
  public Destination intercept(Destination destination) {
    ActiveMQDestination name = destination.getActiveMQDestination();
    // Runtime reconfiguration intercepts running destinations again.
    boolean running = regions.getDestinationMap(name).containsKey(name);
    if (running
        || destination instanceof LoggedTopic
        || destination instanceof LoggedCustomTopic
        || !log.keeps(name)) {
      return destination;
    }
    try {
      log.open(name);
      log.savedConsumers(name).forEach(consumer -> consumers.awaitBack(log, name, consumer));
      return destination.getClass() == Topic.class && hasDefaultFactory()
          ? replace((Topic) destination)
          : new LoggedCustomTopic(destination, log, consumers);
    } catch (Exception e) {
      throw new IllegalStateException("Cannot open the log of " + name + ": " + e.getMessage(), e);
    }
  }

  private boolean hasDefaultFactory() {
    return PrivateMembers.destinationFactory(regions).getClass() == DestinationFactoryImpl.class;
  }

  private LoggedTopic replace(Topic plain) throws Exception {
    ActiveMQDestination name = plain.getActiveMQDestination();
    discard(plain);
    LoggedTopic logged = LoggedTopic.like(plain, regions.getBrokerService(), log, consumers);
    if (regions instanceof ManagedRegionBroker jmx) {
      jmx.register(name, logged);
    }
    return logged;
  }

  private void discard(Topic plain) throws Exception {
    plain.setSlowConsumerStrategy(null); // its MBean is shared with other destinations
    if (regions instanceof ManagedRegionBroker jmx) {
      jmx.unregister(plain.getActiveMQDestination());
    }
    plain.start(); // only a started topic releases its task runner
    plain.stop();
  }

  /** The log stays: brokers remove topics that stand idle, too. */
  @Override
  public void remove(Destination destination) {}

  @Override
  public void create(Broker broker, ConnectionContext context, ActiveMQDestination destination) {}
}
