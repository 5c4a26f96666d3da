package io.levee.activemq.fanout;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.limit.StrandedSends;
import java.io.IOException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.DestinationInfo;
import org.slf4j.Logger;

/** Looks after the sends that are under way when the broker removes their destination. */
final class DestinationRemovals extends BrokerFilter {

  private static final Logger log = PlainLogger.of(DestinationRemovals.class);

  private final FanOuts.Store store;

  DestinationRemovals(Broker next, FanOuts.Store store) {
    super(next);
    this.store = store;
  }

  @Override
  public void removeDestination(ConnectionContext context, ActiveMQDestination name, long timeout)
      throws Exception {
    Destination destination = getDestinationMap(name).get(name);
    if (destination != null && isInactivitySweep(context, destination) && hasSends(destination)) {
      // The sweep would log an exception as an error.
      log.info("{} is kept, because it has become active or has an open transaction.", name);
      return;
    }
    super.removeDestination(context, name, timeout);
    releaseBlockedSends(destination);
  }

  @Override
  public void removeDestinationInfo(ConnectionContext context, DestinationInfo info)
      throws Exception {
    Destination destination = getDestinationMap(info.getDestination()).get(info.getDestination());
    super.removeDestinationInfo(context, info);
    releaseBlockedSends(destination);
  }

  /** The sweep leaves its mark on the shared context, with which JMX would then pass for it. */
  @Override
  public ConnectionContext getAdminConnectionContext() {
    ConnectionContext context = super.getAdminConnectionContext();
    if (context != null && context.getBroker() instanceof RegionBroker) {
      context = context.copy();
      context.setBroker(getRoot());
    }
    return context;
  }

  /** Only the sweep's context has the region broker instead of the whole chain. */
  private static boolean isInactivitySweep(ConnectionContext context, Destination destination) {
    return context != null
        && context.getBroker() instanceof RegionBroker
        && DestinationSettings.isRemovedWhenInactive(destination);
  }

  /**
   * The sweep sees no uncommitted sends, and chooses all destinations before it removes the first.
   * The checks are in the order in which a message passes them.
   */
  private boolean hasSends(Destination destination) throws IOException {
    boolean inQueue =
        destination.getMessageStore() instanceof QueueStoreAdapter queue
            && (store.transactions().uses(queue.storeDestination()) || queue.getMessageCount() > 0);
    // An empty queue can share a full quota, and the removal would drop the send that waits in it.
    return StoreQuotas.mayHaveWaitingSends(destination) || inQueue || !destination.canGC();
  }

  private void releaseBlockedSends(Destination removed) {
    if (removed != null) {
      StrandedSends.release(getBrokerService(), removed);
    }
  }
}
