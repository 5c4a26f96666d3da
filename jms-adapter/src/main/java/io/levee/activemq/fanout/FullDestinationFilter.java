package io.levee.activemq.fanout;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.Subscription;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.usage.Usage;

/**
 * Finishes a {@link FanOut} before flow control postpones one of its copies. The full destination
 * then replies to the producer itself, from another thread, so the earlier copies must be durable.
 *
 * <p>A destination reports that it is full only with {@code advisoryWhenFull}. This filter turns
 * that on, and passes the event on only if the user asked for it.
 */
public final class FullDestinationFilter extends BrokerFilter {

  private final Set<Destination> muted =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  public FullDestinationFilter(Broker next) {
    super(next);
  }

  @Override
  public Destination addDestination(
      ConnectionContext context, ActiveMQDestination name, boolean createIfTemporary)
      throws Exception {
    Destination destination = super.addDestination(context, name, createIfTemporary);
    watch(destination);
    return destination;
  }

  /** A virtual topic creates the queues of a wildcard consumer without passing the filters. */
  @Override
  public Subscription addConsumer(ConnectionContext context, ConsumerInfo info) throws Exception {
    Subscription subscription = super.addConsumer(context, info);
    if (info.getDestination().isQueue() && info.getDestination().isPattern()) {
      getDestinations(info.getDestination()).forEach(this::watch);
    }
    return subscription;
  }

  private void watch(Destination destination) {
    Destination inner =
        destination instanceof DestinationFilter filter
            ? filter.<Destination>getAdaptor(BaseDestination.class)
            : destination;
    if (inner instanceof BaseDestination base && !base.isAdvisoryWhenFull()) {
      muted.add(base);
      base.setAdvisoryWhenFull(true);
    }
  }

  @Override
  public void isFull(ConnectionContext context, Destination destination, Usage<?> usage) {
    FanOut.finishCurrent(context);
    if (!muted.contains(destination) || isRequestedByPolicy(destination)) {
      super.isFull(context, destination, usage);
    }
  }

  /** The policy can change while the broker runs. */
  private boolean isRequestedByPolicy(Destination destination) {
    PolicyMap policies = getBrokerService().getDestinationPolicy();
    PolicyEntry policy =
        policies == null ? null : policies.getEntryFor(destination.getActiveMQDestination());
    return policy != null && policy.isAdvisoryWhenFull();
  }
}
