package io.levee.activemq.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFactory;
import org.apache.activemq.broker.region.DestinationStatistics;
import org.apache.activemq.broker.region.RegionBroker;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.SubscriptionInfo;

/**
 * Stands in for a destination factory until the broker first uses it. The adapter can set the
 * broker's factory only while the broker is being configured, and a real one would fix the name and
 * the threads of the broker's task runner too early.
 */
public final class DeferredFactory extends DestinationFactory {

  /** Creates the real factory. */
  public interface Source {
    DestinationFactory create() throws IOException;
  }

  private final Source source;
  private DestinationFactory real;

  public DeferredFactory(Source source) {
    this.source = source;
  }

  private synchronized DestinationFactory real() {
    try {
      if (real == null) {
        real = source.create();
      }
      return real;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Destination createDestination(
      ConnectionContext context, ActiveMQDestination name, DestinationStatistics all)
      throws Exception {
    return real().createDestination(context, name, all);
  }

  @Override
  public void removeDestination(Destination destination) {
    real().removeDestination(destination);
  }

  @Override
  public Set<ActiveMQDestination> getDestinations() {
    return real().getDestinations();
  }

  @Override
  public SubscriptionInfo[] getAllDurableSubscriptions(ActiveMQTopic topic) throws IOException {
    return real().getAllDurableSubscriptions(topic);
  }

  @Override
  public long getLastMessageBrokerSequenceId() throws IOException {
    return real().getLastMessageBrokerSequenceId();
  }

  @Override
  public void setRegionBroker(RegionBroker regions) {
    real().setRegionBroker(regions);
  }
}
