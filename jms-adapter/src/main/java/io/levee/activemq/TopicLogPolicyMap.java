package io.levee.activemq;

import io.levee.activemq.logtopic.LogPolicies;
import io.levee.store.Bytes;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.filter.DestinationMap;

/** Finds the {@link TopicLogPolicy} that matches a topic most closely. */
final class TopicLogPolicyMap implements LogPolicies {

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
