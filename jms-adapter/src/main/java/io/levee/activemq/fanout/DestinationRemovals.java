package io.levee.activemq.fanout;

import io.levee.activemq.access.PlainLogger;
import io.levee.activemq.access.Request;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.limit.DestinationSettings;
import io.levee.activemq.limit.StoreQuotas;
import io.levee.activemq.limit.StrandedSends;
import java.io.IOException;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.slf4j.Logger;

/** Looks after the sends that are under way when the broker removes their destination. */
public final class DestinationRemovals {

  private static final Logger log = PlainLogger.of(DestinationRemovals.class);

  private final Broker broker;
  private final StoreHandle store;

  public DestinationRemovals(Broker broker, StoreHandle store) {
    this.broker = broker;
    this.store = store;
  }

  /** Whether the broker's sweep must not remove this destination after all. */
  public boolean keeps(ConnectionContext context, ActiveMQDestination name) throws IOException {
    Destination destination = broker.getDestinationMap(name).get(name);
    if (destination != null && isInactivitySweep(context, destination) && hasSends(destination)) {
      // The sweep would log an exception as an error.
      log.info("{} is kept, because it has become active or has an open transaction.", name);
      return true;
    }
    return false;
  }

  /** Runs {@code removal}, and releases the sends that were blocked in the destination. */
  public void remove(ActiveMQDestination name, Request removal) throws Exception {
    Destination destination = broker.getDestinationMap(name).get(name);
    removal.run();
    if (destination != null) {
      StrandedSends.release(broker.getBrokerService(), destination);
    }
  }

  /** The sweep leaves its mark on the shared context, with which JMX would then pass for it. */
  public ConnectionContext withoutMarkOfSweep(ConnectionContext context) {
    if (context != null && context.getBroker() instanceof RegionBroker) {
      context = context.copy();
      context.setBroker(broker.getRoot());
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
}
