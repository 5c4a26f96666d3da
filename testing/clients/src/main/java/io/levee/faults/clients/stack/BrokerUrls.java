package io.levee.faults.clients.stack;

import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;

/** The URLs of all connectors of all brokers. */
public record BrokerUrls(List<URI> urls) {

  /** The only change to the clients' defaults. They would pause for up to 30 s or more. */
  static final int MAX_RECONNECT_DELAY_MILLIS = 500;

  List<URI> withScheme(String scheme) {
    return urls.stream().filter(url -> url.getScheme().equals(scheme)).toList();
  }

  String openWire() {
    return failover("tcp") + "?maxReconnectDelay=" + MAX_RECONNECT_DELAY_MILLIS;
  }

  /** Lets the sessions of an XA connection also send outside a transaction. */
  String openWireWithPlainSends() {
    return openWire() + "&jms.xaAckMode=1";
  }

  String amqp() {
    return failover("amqp") + "?failover.maxReconnectDelay=" + MAX_RECONNECT_DELAY_MILLIS;
  }

  private String failover(String scheme) {
    return withScheme(scheme).stream()
        .map(URI::toString)
        .collect(Collectors.joining(",", "failover:(", ")"));
  }
}
