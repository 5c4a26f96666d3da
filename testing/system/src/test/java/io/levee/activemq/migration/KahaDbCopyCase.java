package io.levee.activemq.migration;

import static io.levee.BrokerSetups.policyOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.FaultCase;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/** Fills a KahaDB through a broker of its own, and starts Levee with {@code copyFrom}. */
abstract class KahaDbCopyCase extends FaultCase {

  boolean oldOpenWire;

  final KahaDBPersistenceAdapter kahaDb() {
    KahaDBPersistenceAdapter former = new KahaDBPersistenceAdapter();
    former.setDirectory(directory.resolve("kahadb").toFile());
    return former;
  }

  final BrokerService startFormer(PersistenceAdapter former) throws Exception {
    BrokerService service = newBroker("fault");
    service.setDataDirectoryFile(directory.resolve("data").toFile());
    service.setPersistenceAdapter(former);
    if (oldOpenWire) {
      service.setStoreOpenWireVersion(OpenWireFormat.DEFAULT_LEGACY_VERSION);
    }
    service.setSchedulerSupport(true);
    policyOf(service, new ActiveMQQueue("urgent")).setPrioritizedMessages(true);
    service.addConnector(address());
    service.start();
    assertThat(service.waitUntilStarted()).isTrue();
    return service;
  }

  static void stop(BrokerService service) throws Exception {
    service.stop();
    service.waitUntilStopped();
  }

  final void startWithACopyOf(PersistenceAdapter former) throws Exception {
    adapter.setCopyFrom(former);
    broker.setSchedulerSupport(true);
    policyOf(broker, new ActiveMQQueue("urgent")).setPrioritizedMessages(true);
    start();
  }

  final void sendBefore(String... texts) throws Exception {
    BrokerService former = startFormer(kahaDb());
    send(texts);
    stop(former);
  }
}
