package io.levee.spring;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.apache.activemq.broker.BrokerRegistry;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;

/**
 * Reserves what one context's broker must not share with another in this JVM: its directory, its
 * JMX name and its {@code vm://} address. Held until the context closes, also across step-downs.
 */
final class BrokerSlot implements AutoCloseable {

  /** What an open context has reserved. */
  record Reservation(String brokerName, String vmHost, File directory, ObjectName jmxName) {}

  private static final AtomicLong IDS = new AtomicLong();
  private static final Map<BrokerSlot, Reservation> OPEN = new LinkedHashMap<>(); // its own lock

  // Never reused, so that a client that outlives its context cannot reach a later one.
  private final String vmHost = "levee-context-" + IDS.incrementAndGet();

  static List<Reservation> reservations() {
    synchronized (OPEN) {
      return List.copyOf(OPEN.values());
    }
  }

  /** Whether a broker that the starter did not create runs under exactly this name. */
  static boolean isForeignBroker(String name) {
    BrokerRegistry registry = BrokerRegistry.getInstance();
    synchronized (registry.getRegistryMutext()) {
      BrokerService broker = registry.getBrokers().get(name);
      return broker != null && !(broker instanceof EmbeddedBroker);
    }
  }

  String vmHost() {
    return vmHost;
  }

  /** Returns the broker's name. Valid after {@link #reserveFor}. */
  String brokerName() {
    synchronized (OPEN) {
      return OPEN.get(this).brokerName();
    }
  }

  /** Call before each start of a broker. Changes the broker's JMX name if that is taken. */
  void reserveFor(BrokerService broker) throws IOException, MalformedObjectNameException {
    String name = broker.getBrokerName();
    if (isForeignBroker(name)) {
      throw new IllegalStateException(
          ("A broker named '%s' that the Levee starter did not create is running in this JVM, and"
                  + " its vm:// clients would be diverted. Rename that broker, or set"
                  + " levee.broker.name.")
              .formatted(name));
    }
    // A customizer may have replaced the adapter with one that has no directory.
    File directory =
        Optional.ofNullable(broker.getPersistenceAdapter().getDirectory())
            .orElseGet(broker::getDataDirectoryFile)
            .getCanonicalFile();
    synchronized (OPEN) {
      Reservation previous = OPEN.remove(this);
      requireUnused(directory);
      ObjectName jmxName = previous == null ? freeJmxName(broker) : previous.jmxName();
      broker.setBrokerObjectName(jmxName);
      OPEN.put(this, new Reservation(name, vmHost, directory, jmxName));
    }
    VmNameResolver.installIfNeeded();
  }

  /** Without this check the broker would wait as a standby, for a lock that its own JVM holds. */
  private static void requireUnused(File directory) {
    for (Reservation other : OPEN.values()) {
      if (other.directory().equals(directory)) {
        throw new IllegalStateException(
            ("The directory %s is in use by broker '%s' of another application context in this"
                    + " JVM. Close that context first, or give each context its own directory. In"
                    + " tests, set levee.directory=target/levee-${random.uuid}.")
                .formatted(directory, other.brokerName()));
      }
    }
  }

  private static ObjectName freeJmxName(BrokerService broker) throws MalformedObjectNameException {
    ObjectName name = broker.getBrokerObjectName();
    for (int n = 2; broker.isUseJmx() && isTaken(name); n++) {
      name =
          BrokerMBeanSupport.createBrokerObjectName(
              name.getDomain(), broker.getBrokerName() + "-" + n);
    }
    return name;
  }

  private static boolean isTaken(ObjectName name) {
    return OPEN.values().stream().anyMatch(other -> other.jmxName().equals(name))
        || ManagementFactory.getPlatformMBeanServer().isRegistered(name);
  }

  @Override
  public void close() {
    synchronized (OPEN) {
      OPEN.remove(this);
    }
  }
}
