package io.levee.spring;

import org.apache.activemq.broker.BrokerService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.activemq.autoconfigure.ActiveMQConnectionDetails;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Keeps a context that declares its own broker out of another context's store, whether Levee is
 * enabled or not. ActiveMQ resolves Spring Boot's default URL to any running broker.
 */
@AutoConfiguration(
    after = LeveeAutoConfiguration.class,
    beforeName = {
      "org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration",
      "org.springframework.boot.autoconfigure.jms.activemq.ActiveMQAutoConfiguration" // Boot 3
    })
@ConditionalOnClass(BrokerService.class)
@ConditionalOnBean(value = BrokerService.class, search = SearchStrategy.CURRENT)
@ConditionalOnMissingBean(value = BrokerSlot.class, search = SearchStrategy.CURRENT)
final class OwnBrokerAutoConfiguration {

  @Bean
  @Lazy(false)
  OwnBroker leveeOwnBroker(ObjectProvider<BrokerService> broker) {
    OwnBroker own = new OwnBroker(broker);
    VmNameResolver.installIfNeeded();
    return own;
  }

  /** Matches if Spring Boot would connect to {@code vm://localhost}. */
  static final class OnDefaultUrl implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      Binder binder = Binder.get(context.getEnvironment());
      return !binder.bind(BrokerConnection.BROKER_URL, String.class).isBound()
          && binder.bind("spring.activemq.embedded.enabled", Boolean.class).orElse(true);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(OnDefaultUrl.class)
  @ConditionalOnSingleCandidate(BrokerService.class)
  @ConditionalOnClass(ActiveMQConnectionDetails.class)
  @ConditionalOnMissingBean(ActiveMQConnectionDetails.class)
  static final class Boot4 {
    @Bean
    ActiveMQConnectionDetails leveeOwnConnectionDetails(OwnBroker broker, Environment environment) {
      return new ConnectionConfiguration.Boot4.Details(broker.url(), environment);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(OnDefaultUrl.class)
  @ConditionalOnSingleCandidate(BrokerService.class)
  @ConditionalOnClass(name = Boot3Beans.CONNECTION_DETAILS)
  @ConditionalOnMissingBean(type = Boot3Beans.CONNECTION_DETAILS)
  @Import(Boot3Beans.OwnConnectionRegistrar.class)
  static final class Boot3 {}
}
