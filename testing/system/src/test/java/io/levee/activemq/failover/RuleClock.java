package io.levee.activemq.failover;

import io.levee.activemq.FilterChain;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.broker.BrokerService;

/** Replaces the clock of a broker's transaction rules with one that only the test moves. */
final class RuleClock {

  private final AtomicLong nanos = new AtomicLong();

  RuleClock(BrokerService broker) throws Exception {
    clientsOf(broker).setClock(nanos::get);
  }

  static Clients clientsOf(BrokerService broker) throws Exception {
    return FilterChain.clients(broker);
  }

  void advance(Duration time) {
    nanos.addAndGet(time.toNanos());
  }
}
