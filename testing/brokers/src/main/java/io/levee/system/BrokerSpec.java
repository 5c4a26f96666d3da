package io.levee.system;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.system.TestBroker.Setup;
import io.levee.system.TestBroker.Store;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.util.IntrospectionSupport;

/** The configuration of a {@link TestBroker}. It is serialized for a forked one. */
final class BrokerSpec implements Serializable {

  private static final long serialVersionUID = 1;

  final File data;
  final LinkedHashMap<String, String> urls = new LinkedHashMap<>(); // by scheme
  final LinkedHashMap<String, String> adapterProperties = new LinkedHashMap<>();
  final CopyOnWriteArrayList<Setup<BrokerService>> brokerSetups = new CopyOnWriteArrayList<>();
  final CopyOnWriteArrayList<Setup<LeveePersistenceAdapter>> leveeSetups =
      new CopyOnWriteArrayList<>();
  String adapterClass; // a name, so that a broker on Levee runs without KahaDB's jar
  File storeDirectory;
  boolean supervised;
  boolean bindsAtStart; // a connector added by URL listens while the broker is still a standby

  BrokerSpec(Store store, Path data) {
    this.adapterClass =
        store == Store.LEVEE
            ? LeveePersistenceAdapter.class.getName()
            : "org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter";
    this.data = data.toFile();
    this.storeDirectory = data.resolve(store.name().toLowerCase(Locale.ROOT)).toFile();
  }

  PersistenceAdapter newAdapter() throws Exception {
    PersistenceAdapter adapter =
        Class.forName(adapterClass)
            .asSubclass(PersistenceAdapter.class)
            .getConstructor()
            .newInstance();
    adapter.setDirectory(storeDirectory);
    adapterProperties.forEach((name, value) -> {
      if (!IntrospectionSupport.setProperty(adapter, name, value)) {
        throw new IllegalArgumentException(
            "The adapter has no property " + name + ", or refuses the value " + value);
      }
    });
    if (adapter instanceof LeveePersistenceAdapter levee) {
      for (Setup<LeveePersistenceAdapter> setup : leveeSetups) {
        setup.apply(levee);
      }
    }
    return adapter;
  }

  static BrokerService bareService() {
    BrokerService broker = new LoginBrokerService();
    broker.setUseJmx(false);
    return broker;
  }

  BrokerService newBroker() throws Exception {
    return configure(bareService(), newAdapter());
  }

  BrokerService configure(BrokerService broker, PersistenceAdapter adapter) throws Exception {
    broker.setDataDirectoryFile(data);
    broker.setPersistenceAdapter(adapter);
    if (bindsAtStart) {
      broker.setTransportConnectors(urls.values().stream().map(BrokerSpec::connector).toList());
    } else {
      broker.addConnector(urls.get("tcp"));
    }
    for (Setup<BrokerService> setup : brokerSetups) {
      setup.apply(broker);
    }
    return broker;
  }

  private static TransportConnector connector(String url) {
    URI uri = URI.create(url);
    TransportConnector connector = new TransportConnector();
    connector.setName(uri.getScheme().equals("tcp") ? "clients" : uri.getScheme());
    connector.setUri(uri);
    return connector;
  }

  String encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(this);
    } catch (NotSerializableException e) {
      throw new IllegalStateException(
          "A setup of a forked broker captures an instance of %s. Create that inside the setup."
              .formatted(e.getMessage()),
          e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  static BrokerSpec decode(String text) throws IOException, ClassNotFoundException {
    try (ObjectInputStream in =
        new ObjectInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      return (BrokerSpec) in.readObject();
    }
  }
}
