package io.levee.conformance.differential;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.conformance.differential.Scenario.Setting;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.DestinationInterceptor;

/** Installs a store in a broker that has not started yet. */
interface StoreSetup {

  void install(BrokerService broker, Set<Setting> settings) throws Exception;

  static void kahaDb(BrokerService broker, Set<Setting> settings) throws Exception {
    installKahaDb(new ReferenceKahaDb(), broker, settings);
  }

  static void installKahaDb(ReferenceKahaDb store, BrokerService broker, Set<Setting> settings)
      throws IOException {
    store.setDirectory(new File(broker.getDataDirectoryFile(), "kahadb"));
    store.setJournalMaxFileLength(4 << 20);
    store.setJournalMaxWriteBatchSize(64 << 10);
    store.setJournalDiskSyncStrategy("never");
    store.setEnableIndexDiskSyncs(false);
    store.setConcurrentStoreAndDispatchQueues(isConcurrent(settings));
    broker.setPersistenceAdapter(store);
    ReferenceQueue.install(broker);
    addPlugin(broker, new PreparedReplayFilter());
    addPlugin(broker, new SeparateDeadLetterFilter());
    addPlugin(broker, new SeparateMoveFilter());
    addPlugin(broker, new VisibleRedeliveryFilter());
    addPlugin(
        broker,
        new RememberedDeliveryFilter(broker.getDataDirectoryFile().toPath().resolve("delivered")));
    broker.setDestinationInterceptors(
        Stream.concat(
                Stream.of(broker.getDestinationInterceptors()),
                Stream.of(new TransactedJobInterceptor()))
            .toArray(DestinationInterceptor[]::new));
  }

  static void levee(BrokerService broker, Set<Setting> settings) throws Exception {
    LeveePersistenceAdapter store = new LeveePersistenceAdapter();
    store.setDirectory(new File(broker.getDataDirectoryFile(), "levee"));
    store.setWriteBufferSize("1mb");
    store.setDiskReserve("16mb");
    store.setMaxCrashes(-1); // the search for a killer message dispatches by the clock
    // With these, a selector or group would get messages that KahaDB leaves after its page.
    store.setQueueLookahead(
        !settings.contains(Setting.SMALL_PAGES) && !settings.contains(Setting.LOW_MEMORY));
    store.setConcurrentStoreAndDispatchQueues(isConcurrent(settings));
    broker.setPersistenceAdapter(store);
    if (settings.contains(Setting.TOPIC_LOG)) {
      TopicLogPlugin log = new TopicLogPlugin();
      log.setPolicies(List.of(logged(Address.TOPIC_A), logged(Address.VIRTUAL_TOPIC)));
      addPlugin(broker, log);
    }
  }

  static void addPlugin(BrokerService broker, BrokerPlugin plugin) {
    broker.setPlugins(
        Stream.concat(Stream.of(plugin), Stream.of(broker.getPlugins()))
            .toArray(BrokerPlugin[]::new));
  }

  /** A pending write counts against the memory limit, so a race would decide what is cached. */
  private static boolean isConcurrent(Set<Setting> settings) {
    return !settings.contains(Setting.STORE_BEFORE_DISPATCH)
        && !settings.contains(Setting.LOW_MEMORY);
  }

  private static TopicLogPolicy logged(Address topic) {
    TopicLogPolicy policy = new TopicLogPolicy();
    policy.setTopic(topic.destination().getPhysicalName());
    return policy;
  }
}
