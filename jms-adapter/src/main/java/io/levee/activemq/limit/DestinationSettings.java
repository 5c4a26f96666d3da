package io.levee.activemq.limit;

import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.broker.region.virtual.CompositeDestination;
import org.apache.activemq.broker.region.virtual.FilteredDestination;
import org.apache.activemq.broker.region.virtual.VirtualDestinationInterceptor;
import org.apache.activemq.broker.region.virtual.VirtualTopic;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.usage.SystemUsage;

/** Reads the broker's settings for its destinations. They can change while it runs. */
public final class DestinationSettings {

  private DestinationSettings() {}

  /** The broker's queues and topics, with the temporary ones. */
  public static Stream<Destination> all(BrokerService broker) {
    if (!(broker.getRegionBroker() instanceof RegionBroker regions)) {
      return Stream.empty();
    }
    return Stream.of(
            regions.getQueueRegion(),
            regions.getTopicRegion(),
            regions.getTempQueueRegion(),
            regions.getTempTopicRegion())
        .flatMap(region -> region.getDestinationMap().values().stream());
  }

  public static Stream<VirtualTopic> virtualTopics(BrokerService broker) {
    return virtual(broker, VirtualTopic.class);
  }

  /** The targets of composite destinations that have a selector. */
  public static Stream<FilteredDestination> filteredTargets(BrokerService broker) {
    return virtual(broker, CompositeDestination.class)
        .<Collection<?>>map(CompositeDestination::getForwardTo)
        .filter(Objects::nonNull)
        .flatMap(Collection::stream)
        .filter(FilteredDestination.class::isInstance)
        .map(FilteredDestination.class::cast);
  }

  private static <T> Stream<T> virtual(BrokerService broker, Class<T> kind) {
    return Stream.ofNullable(broker.getDestinationInterceptors())
        .flatMap(Stream::of)
        .filter(VirtualDestinationInterceptor.class::isInstance)
        .map(each -> ((VirtualDestinationInterceptor) each).getVirtualDestinations())
        .filter(Objects::nonNull)
        .flatMap(Stream::of)
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  public static boolean covers(VirtualTopic topic, ActiveMQDestination name) {
    return org.apache.activemq.filter.DestinationFilter.parseFilter(topic.getVirtualDestination())
        .matches(name);
  }

  /** The queue or topic behind the interceptors, unless a plug-in has replaced it. */
  public static Optional<BaseDestination> base(Destination destination) {
    if (destination instanceof DestinationFilter filter) {
      return base(filter.getNext());
    }
    return destination instanceof BaseDestination base ? Optional.of(base) : Optional.empty();
  }

  public static boolean isRemovedWhenInactive(Destination destination) {
    return base(destination).filter(BaseDestination::isGcIfInactive).isPresent();
  }

  /** Its {@code sendFailIfNoSpace}, which a policy entry can override. */
  public static boolean failsAtOnce(Destination queue) {
    return base(queue)
        .map(BaseDestination::getSystemUsage)
        .filter(SystemUsage::isSendFailIfNoSpace)
        .isPresent();
  }

  /** Its {@code sendFailIfNoSpaceAfterTimeout}, or 0 if a send waits without a limit. */
  public static long timeoutMillis(Destination queue) {
    return base(queue)
        .map(BaseDestination::getSystemUsage)
        .map(SystemUsage::getSendFailIfNoSpaceAfterTimeout)
        .orElse(0L);
  }
}
