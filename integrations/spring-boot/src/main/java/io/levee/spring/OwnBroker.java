package io.levee.spring;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.BrokerService;
import org.springframework.beans.factory.ObjectProvider;

/**
 * A private {@code vm://} address for a broker bean that the application declares. The bean is
 * looked up at the first connection, because it may itself depend on the connection factory.
 */
final class OwnBroker implements AutoCloseable {

  private static final AtomicLong IDS = new AtomicLong();
  private static final Map<String, OwnBroker> OPEN = new ConcurrentHashMap<>();

  private final String vmHost = "own-broker-" + IDS.incrementAndGet();
  private final ObjectProvider<BrokerService> bean;
  private volatile URI address;

  OwnBroker(ObjectProvider<BrokerService> bean) {
    this.bean = bean;
    OPEN.put(vmHost, this);
  }

  /** Returns the number of open contexts that declare a broker. */
  static int contexts() {
    return OPEN.size();
  }

  static Optional<OwnBroker> at(String vmHost) {
    return Optional.ofNullable(OPEN.get(vmHost));
  }

  /** Returns the URL for this context's clients. */
  String url() {
    VmNameResolver.install();
    return "vm://" + vmHost + "?create=false";
  }

  /** Returns the broker's real address. */
  URI address() {
    if (address == null) {
      address = bean.getObject().getVmConnectorURI();
    }
    return address;
  }

  @Override
  public void close() {
    OPEN.remove(vmHost);
  }
}
