package io.levee.activemq;

import io.levee.activemq.admin.Disconnects;
import io.levee.activemq.admin.OriginalIds;
import io.levee.activemq.admin.QueueFactory;
import io.levee.activemq.admin.RecoveredBranchMBeans;
import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.DeadLetterAddresses;
import io.levee.activemq.destination.DeadLetters;
import io.levee.activemq.destination.DurableAuditSize;
import io.levee.activemq.destination.RedeliveryFilter;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.failover.Clients;
import io.levee.activemq.failover.InactivityTimeouts;
import io.levee.activemq.failover.Reconnects;
import io.levee.activemq.fanout.FanOutFilter;
import io.levee.activemq.fanout.RedeliveryJobs;
import io.levee.activemq.lifecycle.LeaderFence;
import io.levee.activemq.lifecycle.StoreLifecycle;
import io.levee.activemq.limit.RefusalReports;
import io.levee.activemq.migration.UnknownNoLocal;
import io.levee.activemq.scheduler.JobsAfterStart;
import io.levee.activemq.transaction.InDoubtRemovalGuard;
import io.levee.activemq.transaction.ScheduledSends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;

/**
 * Adds the adapter's filters to the broker, below and above the user's plug-ins. The filters of
 * replication and of the scheduler are left out where those are off. The others serve features that
 * any client can use, such as XA, {@code failover:} and composite destinations.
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
    all.add((Own) next -> lifecycle.guardMigration(belowPlugins(next, handle, clients, settings)));
    all.addAll(userPlugins(broker));
    all.add(
        (Own)
            next -> {
              uninstall(broker); // the chain is complete, and programs index getPlugins()
              QueueFactory.requireInstalled(broker);
              handle.quotas().attach();
              Broker chain = abovePlugins(next, handle, clients);
              return mayReplicate(handle)
                  ? new LeaderFence(
                      new InactivityTimeouts(chain, inactivityTimeout), leader, handle)
                  : chain;
            });
    broker.setPlugins(all.toArray(BrokerPlugin[]::new));
  }

  /** {@code getBroker()} builds the chain before the start, when properties can still change. */
  private static boolean mayReplicate(StoreHandle handle) {
    return handle.current().map(BrokerStores::isReplicated).orElse(true);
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

  /** These filters act on requests, so security plug-ins must see each request first. */
  private static Broker belowPlugins(
      Broker next, StoreHandle handle, Clients clients, AdapterSettings settings) {
    Broker chain = new BrokerChain(new FanOutFilter(next, handle::transactions));
    chain = new DeadLetterAddresses(chain, handle);
    // The broker has just added its scheduler to the chain by the same setting.
    if (next.getBrokerService().isSchedulerSupport()) {
      chain = new JobsAfterStart(chain);
      chain = new RedeliveryJobs(new ScheduledSends(chain, handle), handle);
    }
    chain = new DurableAuditSize(chain);
    chain = new RedeliveryFilter(chain);
    chain = new RecoveredBranchMBeans(chain, settings::allowsJmxAdmin);
    chain = new UnknownNoLocal(chain, handle::current);
    chain = new InDoubtRemovalGuard(chain, handle);
    return new TransactionFilter(chain, handle, clients, settings::hasStrictXaSends);
  }

  /** These filters must see failures and events before plug-ins do, and hide aliases from them. */
  private static Broker abovePlugins(Broker next, StoreHandle handle, Clients clients) {
    return new Disconnects(
        new RefusalReports(
            new Reconnects(new OriginalIds(new DeadLetters(next)), clients),
            handle.quotas()::isInstalled));
  }
}
