package io.levee.spring.store;

import io.levee.micrometer.StoreMeters;
import io.levee.store.MessageStore;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The meters, unless the application has excluded Micrometer. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterRegistry.class)
final class MetersConfiguration {

  @Bean
  @ConditionalOnMissingBean
  StoreMeters leveeStoreMeters(MessageStore store) {
    return new StoreMeters(store);
  }
}
