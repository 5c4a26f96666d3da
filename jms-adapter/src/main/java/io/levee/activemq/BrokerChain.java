package io.levee.activemq;

import java.util.function.UnaryOperator;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.MutableBrokerFilter;

/**
 * An insertion point below all plug-ins. A filter inserted here sees only requests that passed
 * authentication and authorization, whatever the plug-in order.
 */
final class BrokerChain extends MutableBrokerFilter {

  /** An insertion point directly above {@code next}. */
  BrokerChain(Broker next) {
    super(next);
  }

  /**
   * Inserts a filter below all plug-ins.
   *
   * @param chain the broker that was passed to {@code installPlugin}
   * @param filter creates the filter from the broker below it
   */
  static void insertBelowPlugins(Broker chain, UnaryOperator<Broker> filter) {
    if (!(chain.getAdaptor(BrokerChain.class) instanceof BrokerChain point)) {
      throw new IllegalStateException(
          "The broker has no Levee filters. Set its persistenceAdapter before calling getBroker().");
    }
    point.setNext(filter.apply(point.getNext()));
  }
}
