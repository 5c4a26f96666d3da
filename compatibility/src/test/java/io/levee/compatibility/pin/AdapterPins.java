package io.levee.compatibility.pin;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.TopicLogPlugin;
import io.levee.activemq.TopicLogPolicy;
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
        List.of(new LeveePersistenceAdapter(), new TopicLogPlugin(), new TopicLogPolicy())) {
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
    return pins;
  }

  static List<String> jmx(Path scratch) throws Exception {
    MBeanServer server = MBeanServerFactory.newMBeanServer();
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setDirectory(scratch.toFile());
    adapter.setDiskReserve("0");
    BrokerService broker = new BrokerService();
    broker.setBrokerName("pinned");
    broker.setDataDirectoryFile(scratch.toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setUseShutdownHook(false);
    broker.getManagementContext().setCreateConnector(false);
    broker.getManagementContext().setMBeanServer(server);
    broker.start();
    try {
      List<String> pins = new ArrayList<>();
      for (ObjectName name :
          server.queryNames(new ObjectName("*:service=PersistenceAdapter,*"), null)) {
        pins.add("name " + name.getCanonicalName().replace(scratch.toString(), "DIR"));
        members(server, name, pins);
      }
      return pins;
    } finally {
      broker.stop();
    }
  }

  private static void members(MBeanServer server, ObjectName name, List<String> pins)
      throws Exception {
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
    Object branches =
        server.invoke(name, "listBranches", new Object[] {0L, 1}, new String[] {"long", "int"});
    pins.addAll(items("operation listBranches", branches));
    Object holders = server.invoke(name, "listDiskHolders", new Object[] {1}, new String[] {"int"});
    pins.addAll(items("operation listDiskHolders", holders));
    pins.addAll(
        JsonPins.fields("attribute Statistics", (String) server.getAttribute(name, "Statistics")));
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
