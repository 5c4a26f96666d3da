package io.levee.compatibility.pin;

import io.levee.activemq.LeveeFileLocker;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
import io.levee.testkit.process.Ports;
import java.beans.Introspector;
import java.beans.PropertyDescriptor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.BrokerService;

/** Observes what a broker's XML file can set and what a JMX client sees. */
final class AdapterPins {
  private AdapterPins() {}

  static List<String> beanProperties() throws Exception {
    List<String> pins = new ArrayList<>();
    for (Object bean :
        List.of(
            new LeveePersistenceAdapter(),
            new LeveeFileLocker(),
            new StoreQuota(),
            new TopicLogPlugin(),
            new TopicLogPolicy())) {
      for (PropertyDescriptor property :
          Introspector.getBeanInfo(bean.getClass()).getPropertyDescriptors()) {
        if (property.getWriteMethod() != null) {
          pins.add(
              "%s %s: %s"
                  .formatted(
                      bean.getClass().getName(),
                      property.getName(),
                      property.getPropertyType().getName()));
        }
      }
    }
    // These setters throw for a word that they do not know.
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    List.of("keep", "commit", "rollback").forEach(adapter::setInDoubtAtStart);
    List.of("adopt", "refuse").forEach(adapter::setOtherBroker);
    List.of("leveldb", "rocksdb").forEach(adapter::setIndex);
    return pins;
  }

  static List<String> jmx(Path scratch) throws Exception {
    Path data = scratch.resolve("data");
    MBeanServer server = MBeanServerFactory.newMBeanServer();
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setAllowJmxAdmin(true);
    BrokerService broker = start(adapter, data, server);
    try {
      ObjectName name = find(server, "PersistenceAdapter");
      List<String> pins = members(server, name, data);
      pins.addAll(results(server, name, scratch.resolve("backup")));
      return pins;
    } finally {
      broker.stop();
    }
  }

  static List<String> replicationJmx(Path scratch) throws Exception {
    MBeanServer server = MBeanServerFactory.newMBeanServer();
    BrokerService broker = start(onlyNode(), scratch, server);
    try {
      return members(server, find(server, "Replication"), scratch);
    } finally {
      broker.stop();
    }
  }

  /** Returns the adapter of a cluster with one node. */
  static LeveePersistenceAdapter onlyNode() {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setNodeId("a");
    adapter.setPeers("a=127.0.0.1:" + Ports.free());
    // Otherwise a pause of the JVM deposes the leader. The first election does not wait this long.
    adapter.setElectionTimeoutMillis(60_000);
    return adapter;
  }

  static BrokerService start(LeveePersistenceAdapter adapter, Path directory, MBeanServer server)
      throws Exception {
    adapter.setDirectory(directory.toFile());
    adapter.setDiskReserve("0");
    BrokerService broker = new BrokerService();
    broker.setBrokerName("pinned");
    broker.setDataDirectoryFile(directory.toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseShutdownHook(false);
    broker.getManagementContext().setCreateConnector(false);
    broker.getManagementContext().setMBeanServer(server);
    broker.start();
    return broker;
  }

  private static ObjectName find(MBeanServer server, String service) throws Exception {
    return server.queryNames(new ObjectName("*:service=" + service + ",*"), null).stream()
        .findAny()
        .orElseThrow(() -> new AssertionError("No MBean has service=" + service));
  }

  private static List<String> members(MBeanServer server, ObjectName name, Path directory)
      throws Exception {
    List<String> pins = new ArrayList<>();
    pins.add("name " + name.getCanonicalName().replace(directory.toString(), "DIR"));
    MBeanInfo info = server.getMBeanInfo(name);
    for (MBeanAttributeInfo attribute : info.getAttributes()) {
      String pin = "attribute " + attribute.getName();
      pins.add(pin + ": " + attribute.getType());
      pins.addAll(items(pin, server.getAttribute(name, attribute.getName())));
    }
    for (MBeanOperationInfo operation : info.getOperations()) {
      List<String> parameters =
          Stream.of(operation.getSignature()).map(MBeanParameterInfo::getType).toList();
      pins.add(
          "operation %s(%s): %s"
              .formatted(
                  operation.getName(), String.join(", ", parameters), operation.getReturnType()));
    }
    return pins;
  }

  /** The structure of the results that the MBean's description does not show. */
  private static List<String> results(MBeanServer server, ObjectName name, Path backup)
      throws Exception {
    List<String> pins = new ArrayList<>();
    Object branches =
        server.invoke(name, "listBranches", new Object[] {0L, 1}, new String[] {"long", "int"});
    pins.addAll(items("operation listBranches", branches));
    Object holders = server.invoke(name, "listDiskHolders", new Object[] {1}, new String[] {"int"});
    pins.addAll(items("operation listDiskHolders", holders));
    Object backedUp =
        server.invoke(
            name, "backup", new Object[] {backup.toString()}, new String[] {"java.lang.String"});
    pins.addAll(items("operation backup", backedUp));
    pins.addAll(
        JsonPins.fields("attribute Statistics", (String) server.getAttribute(name, "Statistics")));
    return pins;
  }

  private static List<String> items(String owner, Object value) {
    CompositeType type;
    if (value instanceof TabularData table) {
      type = table.getTabularType().getRowType();
    } else if (value instanceof CompositeData composite) {
      type = composite.getCompositeType();
    } else {
      return List.of();
    }
    return type.keySet().stream()
        .map(item -> owner + " ." + item + ": " + type.getType(item).getClassName())
        .toList();
  }
}
