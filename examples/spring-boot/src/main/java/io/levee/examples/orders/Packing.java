package io.levee.examples.orders;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.stereotype.Component;

/** Consumes orders. */
@Component
class Packing {

  private static final Logger LOG = LoggerFactory.getLogger(Packing.class);

  /** The order is acknowledged when this returns, and redelivered if it throws. */
  @JmsListener(destination = OrderDesk.ORDERS)
  void pack(String order) {
    LOG.info("Packed {}", order);
  }
}
