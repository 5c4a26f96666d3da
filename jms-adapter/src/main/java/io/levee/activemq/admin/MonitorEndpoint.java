package io.levee.activemq.admin;

import io.levee.activemq.access.AdapterLog;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An adapter's endpoint. A broker that stops in order to restart leaves the server running, and the
 * next broker of this JVM with the same port takes it over. Thread-safe.
 */
public final class MonitorEndpoint {

  private static final Logger LOG = LoggerFactory.getLogger(AdapterLog.NAME);

  /** A program that never restarts its broker must not keep the port for ever. */
  private static final long PARK_SECONDS = 60;

  private static final Map<Integer, Binding> PARKED = new ConcurrentHashMap<>();

  /** One use of a server. Compared by identity, so that an old timer cannot close a later use. */
  private static final class Binding {
    final MonitorAddress address;
    final MonitorServer server;

    Binding(MonitorAddress address, MonitorServer server) {
      this.address = address;
      this.server = server;
    }

    void closeIfParked() {
      if (PARKED.remove(address.port(), this)) {
        server.close();
      }
    }
  }

  private Optional<Binding> open = Optional.empty();
  private Optional<Binding> parked = Optional.empty();

  /** Listens on {@code address}, unless this endpoint is open already. */
  public synchronized void open(MonitorAddress address) throws IOException {
    if (open.isPresent()) {
      return;
    }
    Binding left = PARKED.remove(address.port());
    if (left != null && left.address.equals(address)) {
      open = Optional.of(new Binding(address, left.server));
      return;
    }
    if (left != null) {
      left.server.close();
    }
    open = Optional.of(new Binding(address, listen(address)));
    LOG.info("Serving /live, /ready, /active and /metrics on http://{}", address);
  }

  private static MonitorServer listen(MonitorAddress address) throws IOException {
    if (ModuleLayer.boot().findModule("jdk.httpserver").isEmpty()) {
      throw new IOException(
          "monitorAddress needs the module jdk.httpserver, which the Java runtime in %s lacks. Add it to the runtime, as with jlink --add-modules."
              .formatted(System.getProperty("java.home")));
    }
    MonitorServer.Factory factory =
        ServiceLoader.load(MonitorServer.Factory.class, MonitorServer.class.getClassLoader())
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "monitorAddress needs levee-monitor on the class path. Unpack the whole zip"
                        + " into the installation, or add io.levee:levee-monitor."));
    try {
      return factory.listen(address.resolve());
    } catch (IOException e) {
      throw new IOException(
          "Cannot listen on monitorAddress %s: %s. Free the port, or choose another address. Each broker on a host needs its own."
              .formatted(address, e.getMessage()),
          e);
    }
  }

  /** Makes an open endpoint report on {@code broker}. */
  public synchronized void watch(MonitoredBroker broker) {
    open.ifPresent(binding -> binding.server.watch(broker));
  }

  /** Closes the server, or leaves it to the next broker if this one will {@code restart}. */
  public synchronized void close(boolean restart) {
    open.ifPresent(restart ? this::park : binding -> binding.server.close());
    open = Optional.empty();
  }

  private void park(Binding binding) {
    if (PARKED.putIfAbsent(binding.address.port(), binding) != null) {
      binding.server.close();
      return;
    }
    parked = Optional.of(binding);
    CompletableFuture.delayedExecutor(PARK_SECONDS, TimeUnit.SECONDS)
        .execute(binding::closeIfParked);
  }

  /** Closes a server that was left running for a restart that will not come. */
  public synchronized void cancelRestart() {
    parked.ifPresent(Binding::closeIfParked);
  }
}
