package io.levee.faults.cluster.xa;

/** How a client reaches the next leader. */
enum Reconnect {
  /** The {@code failover:} transport reconnects and replays open transactions, as by default. */
  FAILOVER(""),
  /** The connection fails, and the application opens another one, as a connection pool does. */
  NEW_CONNECTION("&maxReconnectAttempts=0&startupMaxReconnectAttempts=600");

  private final String options;

  Reconnect(String options) {
    this.options = options;
  }

  /** The query of the {@code failover:} URL. */
  String query() {
    return "maxReconnectDelay=200" + options;
  }
}
