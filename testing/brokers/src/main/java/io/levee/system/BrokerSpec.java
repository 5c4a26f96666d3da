package io.levee.system;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import io.levee.testkit.process.Ports;
import java.io.File;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/** The configuration of a {@link TestBroker}. It is serialized for a forked one. */
final class BrokerSpec implements Serializable {

  private static final long serialVersionUID = 1;

  final Store store;
  final File data;
  final String url = "tcp://127.0.0.1:" + Ports.free();
  final CopyOnWriteArrayList<Setup<BrokerService>> brokerSetups = new CopyOnWriteArrayList<>();
  final CopyOnWriteArrayList<Setup<LeveePersistenceAdapter>> leveeSetups =
      new CopyOnWriteArrayList<>();
  File storeDirectory;
  boolean supervised;

  BrokerSpec(Store store, Path data) {
    this.store = store;
    this.data = data.toFile();
    this.storeDirectory = data.resolve(store.name().toLowerCase(Locale.ROOT)).toFile();
  }

  PersistenceAdapter newAdapter() throws Exception {
    PersistenceAdapter adapter =
        store == Store.LEVEE ? new LeveePersistenceAdapter() : KahaDb.newAdapter();
    adapter.setDirectory(storeDirectory);
    if (adapter instanceof LeveePersistenceAdapter levee) {
      for (Setup<LeveePersistenceAdapter> setup : leveeSetups) {
        setup.apply(levee);
      }
    }
    return adapter;
  }

  BrokerService newBroker() throws Exception {
    return configure(TestBroker.bareService(), newAdapter());
  }

  BrokerService configure(BrokerService broker, PersistenceAdapter adapter) throws Exception {
    broker.setDataDirectoryFile(data);
    broker.setPersistenceAdapter(adapter);
    broker.addConnector(url);
    for (Setup<BrokerService> setup : brokerSetups) {
      setup.apply(broker);
    }
    return broker;
  }

  /** A class of its own, so that a broker on Levee runs without KahaDB's jar. */
  private static final class KahaDb {
    static PersistenceAdapter newAdapter() {
      return new KahaDBPersistenceAdapter();
    }
  }
}
