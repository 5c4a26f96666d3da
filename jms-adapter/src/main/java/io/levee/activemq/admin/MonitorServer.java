package io.levee.activemq.admin;

import java.io.IOException;
import java.net.InetSocketAddress;

/** A listening endpoint. It reports a starting broker until it is given one to watch. */
public interface MonitorServer extends AutoCloseable {

  /** The service that {@code levee-monitor} provides. */
  interface Factory {
    MonitorServer listen(InetSocketAddress address) throws IOException;
  }

  /** Reports on {@code broker} from now on. */
  void watch(MonitoredBroker broker);

  /** Frees the port before it returns. */
  @Override
  void close();
}
