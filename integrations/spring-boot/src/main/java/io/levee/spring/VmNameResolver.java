package io.levee.spring;

import io.levee.spring.BrokerSlot.Reservation;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.transport.vm.VMTransportFactory;

/**
 * Resolves {@code vm://NAME} for clients that the starter has not configured. If several contexts
 * match, ActiveMQ would pick any of their brokers. This refuses the connection instead.
 */
final class VmNameResolver extends VMTransportFactory {

  private static final AtomicInteger WITHOUT_BROKER = new AtomicInteger();

  /** An open context in which {@code vm://localhost} must not reach a Levee broker. */
  static final class ContextWithoutBroker implements AutoCloseable {
    ContextWithoutBroker() {
      WITHOUT_BROKER.incrementAndGet();
      installIfNeeded();
    }

    @Override
    public void close() {
      WITHOUT_BROKER.decrementAndGet();
    }
  }

  /** Leaves ActiveMQ's factory in place until a broker shares the JVM with another context. */
  static void installIfNeeded() {
    int brokers = BrokerSlot.reservations().size();
    if (brokers > 0 && brokers + WITHOUT_BROKER.get() + OwnBroker.contexts() > 1) {
      install();
    }
  }

  static void install() {
    TransportFactory.registerTransportFactory("vm", new VmNameResolver());
  }

  /** Whether ActiveMQ can take {@code host} for this broker: {@code localhost} matches any. */
  static boolean matches(String host, String brokerName) {
    return host.equals(brokerName) || host.equals(BrokerService.DEFAULT_BROKER_NAME);
  }

  @Override
  public Transport doCompositeConnect(URI location) throws Exception {
    return super.doCompositeConnect(resolve(location));
  }

  private static URI resolve(URI location) throws IOException {
    String host = location.getAuthority();
    if (host == null || BrokerSlot.isForeignBroker(host)) {
      return location;
    }
    Optional<OwnBroker> own = OwnBroker.at(host);
    if (own.isPresent()) {
      return URI.create("vm://" + own.get().address().getAuthority() + "?create=false");
    }
    List<Reservation> found =
        BrokerSlot.reservations().stream().filter(r -> matches(host, r.brokerName())).toList();
    if (found.isEmpty()) {
      return location;
    }
    String query = location.getRawQuery() == null ? "" : "?" + location.getRawQuery();
    boolean anyBroker = host.equals(BrokerService.DEFAULT_BROKER_NAME);
    int withoutBroker = anyBroker ? WITHOUT_BROKER.get() : 0;
    if (withoutBroker > 0 && query.contains("broker.persistent=false")) {
      return URI.create("vm://in-memory" + query); // what Spring Boot's default URL asks for
    }
    int contexts = found.size() + withoutBroker + (anyBroker ? OwnBroker.contexts() : 0);
    if (contexts > 1) {
      throw new IOException(
          ("vm://%s is ambiguous: it matches %d application contexts in this JVM, with the Levee"
                  + " directories %s. Use the context's ConnectionFactory bean, or connect to"
                  + " getVmConnectorURI() of its BrokerService bean.")
              .formatted(host, contexts, found.stream().map(Reservation::directory).toList()));
    }
    return URI.create("vm://" + found.get(0).vmHost() + query);
  }
}
