package io.levee.activemq;

import io.levee.activemq.admin.QueueFactory;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.failover.Clients;
import io.levee.activemq.lifecycle.LeaderFence;
import io.levee.activemq.lifecycle.StoreLifecycle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;

/**
 * Adds the adapter's three filters to the broker. From the client down, its chain is then: {@link
 * ClientFilter}, the user's plug-ins, {@link TransactionFilter}, the filter of a {@link
 * TopicLogPlugin}, {@link DeliveryFilter}, and ActiveMQ's own.
 */
final class AdapterFilters {

  /** Marks the plug-ins that {@link #uninstall} removes. */
  private interface Own extends BrokerPlugin {}

  private AdapterFilters() {}

  /** Replaces an earlier installation. Takes effect when the broker builds its filter chain. */
  static void install(
      BrokerService broker,
      StoreHandle handle,
      LeaderFence.Leader leader,
      AdapterSettings settings,
      Supplier<Optional<Duration>> inactivityTimeout,
      StoreLifecycle lifecycle) {
    Clients clients = new Clients(handle);
    List<BrokerPlugin> all = new ArrayList<>();
    all.add(
        (Own)
            next ->
                new TransactionFilter(
                    new DeliveryFilter(next, handle, settings),
                    handle,
                    clients,
                    settings,
                    lifecycle.firstCommit(next)));
    all.addAll(userPlugins(broker));
    all.add(
        (Own)
            next -> {
              uninstall(broker); // the chain is complete, and programs index getPlugins()
              QueueFactory.requireInstalled(broker);
              handle.quotas().attach();
              return new ClientFilter(next, handle, clients, leader, inactivityTimeout);
            });
    broker.setPlugins(all.toArray(BrokerPlugin[]::new));
  }

  /** Leaves only the user's plug-ins in the list. Filters that are in the chain stay there. */
  static void uninstall(BrokerService broker) {
    broker.setPlugins(userPlugins(broker).toArray(BrokerPlugin[]::new));
  }

  private static List<BrokerPlugin> userPlugins(BrokerService broker) {
    return broker.getPlugins() == null
        ? List.of()
        : Arrays.stream(broker.getPlugins()).filter(plugin -> !(plugin instanceof Own)).toList();
  }
}
