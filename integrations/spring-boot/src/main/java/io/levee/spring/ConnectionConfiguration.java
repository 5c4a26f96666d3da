package io.levee.spring;

import org.springframework.boot.activemq.autoconfigure.ActiveMQConnectionDetails;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Points Spring Boot's connection factory at the starter's broker. The beans depend on the broker,
 * so Spring starts the broker before its clients and stops it last.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBean(value = BrokerSlot.class, search = SearchStrategy.CURRENT)
final class ConnectionConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ActiveMQConnectionDetails.class)
  @ConditionalOnMissingBean(ActiveMQConnectionDetails.class)
  static final class Boot4 {
    @Bean
    @Conditional(OnReplication.Absent.class)
    @DependsOn("leveeBroker")
    ActiveMQConnectionDetails leveeConnectionDetails(BrokerSlot slot, Environment environment) {
      return new Details(BrokerConnection.embeddedUrl(slot, environment), environment);
    }

    @Bean
    @Conditional(OnReplication.class)
    @DependsOn("leveeBrokerSupervisor")
    ActiveMQConnectionDetails leveeClusterConnectionDetails(Environment environment) {
      return new Details(BrokerConnection.clusterUrl(environment), environment);
    }

    static final class Details extends BrokerConnection implements ActiveMQConnectionDetails {
      Details(String url, Environment environment) {
        super(url, environment);
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = Boot3Beans.CONNECTION_DETAILS)
  @ConditionalOnMissingBean(type = Boot3Beans.CONNECTION_DETAILS)
  @Import(Boot3Beans.ConnectionRegistrar.class)
  static final class Boot3 {}
}
