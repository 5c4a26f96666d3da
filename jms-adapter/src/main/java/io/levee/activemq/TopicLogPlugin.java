package io.levee.activemq;

import io.levee.activemq.host.PropertyText;
import io.levee.activemq.logtopic.LogPolicies;
import io.levee.activemq.logtopic.ReplayBroker;
import io.levee.activemq.logtopic.StoredTopicLog;
import io.levee.store.Bytes;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.DestinationMap;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * Turns topics into log topics: it keeps their messages in the store of the broker's {@link
 * LeveePersistenceAdapter}, and replays them to consumers on request. In {@code activemq.xml}:
 *
 * <pre>{@code
 * <plugins>
 *   <bean xmlns="http://www.springframework.org/schema/beans"
 *         class="io.levee.activemq.TopicLogPlugin">
 *     <property name="policies">
 *       <list>
 *         <bean class="io.levee.activemq.TopicLogPolicy">
 *           <property name="topic" value="news.>"/>
 *           <property name="retainBytes" value="10gb"/>
 *         </bean>
 *       </list>
 *     </property>
 *   </bean>
 * </plugins>
 * }</pre>
 *
 * <p>A consumer chooses its start in its selector: {@code levee_from = 'beginning'}, {@code 'end'},
 * {@code 'position:17'} or {@code 'time:1767225600000'}, in epoch milliseconds. The selector may
 * have other conditions too, and can be part of the topic's name: {@code
 * createTopic("news.sport?consumer.selector=levee_from='beginning'")}.
 *
 * <p>The consumer receives the stored messages from there, and then new ones, in log order. Each
 * has its position in the property {@code levee_position}. To continue after message 17, start at
 * {@code 'position:18'}.
 */
public final class TopicLogPlugin implements BrokerPlugin {

  private List<TopicLogPolicy> policies = List.of();
  private long reconnectMillis = TimeUnit.MINUTES.toMillis(10);

  /** Creates a plug-in. Call {@link #setPolicies} before the broker starts. */
  public TopicLogPlugin() {}

  /** Sets the topics to keep. There must be at least one policy, and each must name a topic. */
  public void setPolicies(List<TopicLogPolicy> policies) {
    policies.forEach(TopicLogPolicy::requireTopic);
    this.policies = List.copyOf(policies);
  }

  List<TopicLogPolicy> policies() {
    return policies;
  }

  /**
   * Sets how long a disconnected consumer, such as a {@code failover:} client, may take to
   * reconnect and resume at its position. After that it is treated as a new consumer. The default
   * is ten minutes.
   */
  public void setReconnectMillis(long millis) {
    reconnectMillis = millis;
  }

  @Override
  public Broker installPlugin(Broker broker) throws IOException {
    PersistenceAdapter store = broker.getBrokerService().getPersistenceAdapter();
    if (!(store instanceof LeveePersistenceAdapter adapter)) {
      throw new IllegalStateException(
          "TopicLogPlugin needs a Levee store, but the broker uses %s. Remove the plug-in, or set its persistenceAdapter to %s."
              .formatted(store, LeveePersistenceAdapter.class.getName()));
    }
    if (policies.isEmpty()) {
      throw new IllegalStateException(
          "TopicLogPlugin has no policies. Add a TopicLogPolicy for the log topics, or remove the plug-in.");
    }
    StoredTopicLog log = new StoredTopicLog(adapter.handle(), new TopicLogPolicyMap(policies));
    // Below all plug-ins, so that authorization comes first whatever their order.
    if (!(broker.getAdaptor(TransactionFilter.class) instanceof TransactionFilter above)) {
      throw new IllegalStateException(
          "The broker has no Levee filters. Set its persistenceAdapter before calling getBroker().");
    }
    above.setNext(new ReplayBroker(above.getNext(), log, reconnectMillis));
    ((DeliveryFilter) broker.getAdaptor(DeliveryFilter.class))
        .fanOuts.guardLogTopics(smallestRetainBytes());
    return broker;
  }

  private long smallestRetainBytes() {
    return policies.stream()
        .mapToLong(policy -> policy.options().retainBytes())
        .filter(bytes -> bytes > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  // For DurationBeanInfo.

  void reconnectMillisFromXml(Object value) {
    setReconnectMillis(PropertyText.millis("reconnectMillis", value));
  }

  /** Finds the {@link TopicLogPolicy} that matches a topic most closely. */
  private static final class TopicLogPolicyMap implements LogPolicies {

    private final DestinationMap policies = new DestinationMap();

    TopicLogPolicyMap(List<TopicLogPolicy> all) {
      all.forEach(policy -> policies.put(policy.getDestination(), policy));
    }

    @Override
    public boolean covers(ActiveMQDestination topic) {
      return policy(topic) != null;
    }

    @Override
    public TopicOptions options(ActiveMQDestination topic) {
      return policy(topic).options();
    }

    @Override
    public Optional<Bytes> key(Message message) throws IOException {
      return policy(message.getDestination()).key(message);
    }

    private TopicLogPolicy policy(ActiveMQDestination topic) {
      return (TopicLogPolicy) policies.chooseValue(topic);
    }
  }
}
