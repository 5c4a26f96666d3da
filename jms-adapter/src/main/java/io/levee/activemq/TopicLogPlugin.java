package io.levee.activemq;

import io.levee.activemq.fanout.FanOutFilter;
import io.levee.activemq.logtopic.AppendLimits;
import io.levee.activemq.logtopic.StoredTopicLog;
import io.levee.activemq.replay.ReplayBroker;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;

/**
 * Keeps what topics are sent in the store of the broker's {@link LeveePersistenceAdapter}, and
 * gives it to consumers that ask for it. In {@code activemq.xml}:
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
 * <p>A consumer says in its selector where it wants to begin: {@code levee_from = 'beginning'},
 * {@code 'end'}, {@code 'position:17'} or {@code 'time:1767225600000'}, in milliseconds since 1970.
 * Other conditions may stand beside it. The name of the topic can carry it too: {@code
 * createTopic("news.sport?consumer.selector=levee_from='beginning'")}. The consumer is given what
 * was sent since, then what comes, in the order of the log. Each message has its position in the
 * property {@code levee_position}: who has seen 17 goes on from {@code 'position:18'}.
 */
public final class TopicLogPlugin implements BrokerPlugin {

  private List<TopicLogPolicy> policies = List.of();
  private long reconnectMillis = TimeUnit.MINUTES.toMillis(10);

  /** A plug-in without policies, which it needs before the broker starts. */
  public TopicLogPlugin() {}

  /** Which topics are kept; at least one policy, each with a topic. */
  public void setPolicies(List<TopicLogPolicy> policies) {
    policies.forEach(TopicLogPolicy::requireTopic);
    this.policies = List.copyOf(policies);
  }

  List<TopicLogPolicy> policies() {
    return policies;
  }

  /**
   * How long a consumer that lost its connection may take to come back and go on where it was, as
   * clients with {@code failover:} do; ten minutes unless set. Later it begins anew.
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
    BrokerService service = broker.getBrokerService();
    AppendLimits limits =
        new AppendLimits(
            adapter.handle(), () -> service.getSystemUsage().getMemoryUsage().getUsage());
    StoredTopicLog log =
        new StoredTopicLog(adapter.handle(), new TopicLogPolicyMap(policies), limits);
    BrokerChain.insertBelowPlugins(
        broker, next -> ReplayBroker.install(next, log, reconnectMillis));
    ((FanOutFilter) broker.getAdaptor(FanOutFilter.class)).guardLogTopics(smallestRetainBytes());
    return broker;
  }

  private long smallestRetainBytes() {
    return policies.stream()
        .mapToLong(policy -> policy.options().retainBytes())
        .filter(bytes -> bytes > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
