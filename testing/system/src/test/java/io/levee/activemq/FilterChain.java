package io.levee.activemq;

import io.levee.activemq.failover.Clients;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerService;

/** Looks into a broker's chain of filters. */
public final class FilterChain {

  private FilterChain() {}

  /** The simple class names of Levee's filters, from the client down. */
  public static List<String> leveeFilters(BrokerService broker) throws Exception {
    List<String> names = new ArrayList<>();
    for (Broker each = broker.getBroker();
        each instanceof BrokerFilter filter;
        each = filter.getNext()) {
      if (filter.getClass().getPackageName().startsWith("io.levee")) {
        names.add(filter.getClass().getSimpleName());
      }
    }
    return names;
  }

  public static Clients clients(BrokerService broker) throws Exception {
    return ((TransactionFilter) broker.getBroker().getAdaptor(TransactionFilter.class)).clients;
  }
}
