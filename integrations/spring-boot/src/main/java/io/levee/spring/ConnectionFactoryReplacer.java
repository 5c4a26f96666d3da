package io.levee.spring;

import java.util.function.Supplier;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jms.connection.SingleConnectionFactory;

/**
 * Replaces each plain connection factory of the cluster with a {@link ClusterConnectionFactory},
 * also inside Spring Boot's cache or pool. Spring Boot has no setting for the factory's class.
 */
final class ConnectionFactoryReplacer implements BeanPostProcessor {

  private static final String POOL = "org.messaginghub.pooled.jms.JmsPoolConnectionFactory";
  private static final String POOLED_FACTORY = "connectionFactory";

  private final String clusterUrl;
  private final Supplier<ClusterConnections> connections;

  ConnectionFactoryReplacer(String clusterUrl, Supplier<ClusterConnections> connections) {
    this.clusterUrl = clusterUrl;
    this.connections = connections;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof SingleConnectionFactory cache) {
      if (isPlainClusterFactory(cache.getTargetConnectionFactory())) {
        cache.setTargetConnectionFactory(replace(cache.getTargetConnectionFactory()));
      }
    } else if (bean.getClass().getName().equals(POOL)) { // an optional dependency
      BeanWrapper pool = PropertyAccessorFactory.forBeanPropertyAccess(bean);
      Object pooled = pool.getPropertyValue(POOLED_FACTORY);
      if (isPlainClusterFactory(pooled)) {
        pool.setPropertyValue(POOLED_FACTORY, replace(pooled));
      }
    }
    return isPlainClusterFactory(bean) ? replace(bean) : bean;
  }

  /** A subclass, such as the one for XA, would lose its behaviour. */
  private boolean isPlainClusterFactory(Object candidate) {
    return candidate instanceof ActiveMQConnectionFactory factory
        && factory.getClass() == ActiveMQConnectionFactory.class
        && clusterUrl.startsWith("failover:")
        && factory.getBrokerURL() != null
        && addresses(factory.getBrokerURL()).equals(addresses(clusterUrl));
  }

  /** A factory rewrites its URL when it takes the {@code jms.} options out. */
  private static String addresses(String url) {
    return url.replaceAll("\\?[^,)]*|[()/]", "");
  }

  private ClusterConnectionFactory replace(Object factory) {
    return ClusterConnectionFactory.copyOf((ActiveMQConnectionFactory) factory, connections.get());
  }
}
