package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Lets a replicated application start, report its health and stop while there is no leader. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(value = BrokerSupervisor.class, search = SearchStrategy.CURRENT)
final class ClusterClientConfiguration {

  @Bean
  ClusterConnections leveeClusterConnections(ApplicationContext context) {
    return new ClusterConnections(context);
  }

  @Bean
  static ConnectionFactoryReplacer leveeConnectionFactoryReplacer(
      Environment environment, ObjectProvider<ClusterConnections> connections) {
    return new ConnectionFactoryReplacer(
        environment.getProperty(BrokerConnection.BROKER_URL, ""), connections::getObject);
  }
}
