package io.levee.activemq;

import java.util.Arrays;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;

/**
 * Puts into a broker what it lacks for transactions: {@link XaOutcomes}, {@link WholeTransactions},
 * {@link AcknowledgedRanges} and {@link NeededDestinations}; and {@link JobsAfterStart}. The
 * adapter installs it when it starts.
 */
final class BranchFilters implements BrokerPlugin {

  private final LeveePersistenceAdapter adapter;

  private BranchFilters(LeveePersistenceAdapter adapter) {
    this.adapter = adapter;
  }

  /** Installs it, in the place of an earlier one; before the broker makes its chain of filters. */
  static void install(BrokerService broker, LeveePersistenceAdapter adapter) {
    uninstall(broker);
    BrokerPlugin[] others = broker.getPlugins();
    BrokerPlugin[] all = Arrays.copyOf(others, others.length + 1);
    all[others.length] = new BranchFilters(adapter);
    broker.setPlugins(all);
  }

  /** The broker may be started again with another store. */
  static void uninstall(BrokerService broker) {
    BrokerPlugin[] before = broker.getPlugins() == null ? new BrokerPlugin[0] : broker.getPlugins();
    broker.setPlugins(
        Arrays.stream(before)
            .filter(plugin -> !(plugin instanceof BranchFilters))
            .toArray(BrokerPlugin[]::new));
  }

  @Override
  public Broker installPlugin(Broker broker) {
    Broker guarded =
        new NeededDestinations(new AcknowledgedRanges(new JobsAfterStart(broker)), adapter);
    return new XaOutcomes(
        new ReplayedTransactions(new WholeTransactions(new DeadLetterSends(guarded))), adapter);
  }
}
