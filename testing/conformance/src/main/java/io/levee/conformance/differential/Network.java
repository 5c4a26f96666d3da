package io.levee.conformance.differential;

import jakarta.jms.JMSException;

/**
 * Lets one client at a time talk to the broker. Clients reject expired messages and duplicates on
 * arrival, and those acknowledgements would otherwise race with each other and with dispatch.
 */
final class Network {

  private Link active;

  /** Waits until the active client is idle, then holds its requests and passes those of another. */
  void activate(Link link) throws JMSException {
    if (active != link) {
      pause();
      active = link;
      link.relay().holdRequests(false);
    }
  }

  void pause() throws JMSException {
    if (active != null) {
      active.flush();
      active.relay().holdRequests(true);
      active = null;
    }
  }
}
