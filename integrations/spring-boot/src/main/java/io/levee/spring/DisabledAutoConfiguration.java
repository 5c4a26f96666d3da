package io.levee.spring;

import org.apache.activemq.broker.BrokerService;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/**
 * Keeps a context with {@code levee.enabled=false} out of another context's store. Spring Boot's
 * default URL is {@code vm://localhost}, which ActiveMQ resolves to any running broker.
 */
@AutoConfiguration
@ConditionalOnClass(BrokerService.class)
@ConditionalOnBooleanProperty(name = "levee.enabled", havingValue = false)
final class DisabledAutoConfiguration {

  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean(BrokerService.class)
  VmNameResolver.ContextWithoutBroker leveeContextWithoutBroker() {
    return new VmNameResolver.ContextWithoutBroker();
  }
}
