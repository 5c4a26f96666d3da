package io.levee.examples.orders;

import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Component;

/** Sends orders. */
@Component
class OrderDesk {

  static final String ORDERS = "orders";

  private final JmsTemplate jms;

  OrderDesk(JmsTemplate jms) {
    this.jms = jms;
  }

  /** Returns once the order is durable. */
  void place(String order) {
    jms.convertAndSend(ORDERS, order);
  }
}
