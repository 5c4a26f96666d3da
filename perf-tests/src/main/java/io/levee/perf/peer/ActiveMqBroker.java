package io.levee.perf.peer;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.usage.SystemUsage;

/** ActiveMQ with one of its stores. */
final class ActiveMqBroker extends BrokerPeer {

  private final BrokerService broker;
  private final PersistenceAdapter store;

  ActiveMqBroker(
      String name,
      PersistenceAdapter store,
      Path directory,
      BrokerMode mode,
      QueuePolicy policy,
      List<BrokerPlugin> plugins)
      throws Exception {
    BrokerService broker = new BrokerService();
    store.setDirectory(directory.resolve("data").toFile());
    broker.setBrokerName(name);
    broker.setDataDirectoryFile(directory.toFile());
    broker.setPersistenceAdapter(store);
    broker.setUseJmx(mode == BrokerMode.STOCK);
    if (broker.isUseJmx()) {
      broker.getManagementContext().setCreateConnector(false);
    }
    if (mode == BrokerMode.NO_EXPIRY_SCAN || !policy.equals(QueuePolicy.DEFAULT)) {
      broker.setDestinationPolicy(policies(mode, policy));
    }
    broker.setPlugins(plugins.toArray(BrokerPlugin[]::new));
    broker.setSchedulerSupport(policy.delayed());
    broker.setUseShutdownHook(false);
    broker.setAdvisorySupport(mode == BrokerMode.STOCK);
    if (mode == BrokerMode.STOCK) {
      broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(70);
    }
    broker.addConnector("tcp://127.0.0.1:0");
    broker.start();
    broker.waitUntilStarted();
    int port = broker.getTransportConnectors().get(0).getConnectUri().getPort();
    super(Endpoint.activeMq("tcp://127.0.0.1:" + port));
    this.broker = broker;
    this.store = store;
  }

  private static PolicyMap policies(BrokerMode mode, QueuePolicy policy) {
    PolicyEntry entry = new PolicyEntry();
    if (mode == BrokerMode.NO_EXPIRY_SCAN || policy.uncached()) {
      entry.setExpireMessagesPeriod(0);
    }
    entry.setUseCache(!policy.uncached());
    entry.setMemoryLimit(policy.memoryLimitBytes());
    PolicyMap policies = new PolicyMap();
    policies.setDefaultEntry(entry);
    return policies;
  }

  @Override
  public BrokerStatus status() {
    long blockedSends = 0;
    long duplicates = 0;
    Map<String, Long> sizes = new HashMap<>();
    for (Destination each : broker.getRegionBroker().getDestinationMap().values()) {
      DestinationStatistics counters = each.getDestinationStatistics();
      blockedSends += counters.getBlockedSends().getCount();
      duplicates += counters.getDuplicateFromStore().getCount();
      if (each.getActiveMQDestination().isQueue() && counters.getMessages().getCount() != 0) {
        sizes.put(each.getName(), counters.getMessages().getCount());
      }
    }
    SystemUsage usage = broker.getSystemUsage();
    return new BrokerStatus(
        blockedSends,
        usage.getMemoryUsage().getPercentUsage(),
        usage.getStoreUsage().getPercentUsage(),
        duplicates,
        sizes,
        store instanceof LeveePersistenceAdapter levee
            ? levee.metrics().orElseThrow().status().commitNumber()
            : 0);
  }

  @Override
  public void close() throws IOException {
    try {
      broker.stop();
      broker.waitUntilStopped();
    } catch (Exception e) {
      throw new IOException("cannot stop the broker", e);
    }
  }
}
