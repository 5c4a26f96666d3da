package io.levee.monitor;

import io.levee.activemq.admin.MonitorServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/** The service through which the adapter finds this module. */
public final class PrometheusMonitor implements MonitorServer.Factory {

  @Override
  public MonitorServer listen(InetSocketAddress address) throws IOException {
    return new Endpoint(address);
  }
}
