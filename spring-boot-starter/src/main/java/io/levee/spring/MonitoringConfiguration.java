package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.micrometer.ReplicaMeters;
import io.levee.micrometer.StoreMeters;
import io.micrometer.core.instrument.Tags;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The health indicator and the meters, unless the application has excluded their libraries. */
@Configuration(proxyBeanMethods = false)
final class MonitoringConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static final class StoreHealth {
    @Bean
    @ConditionalOnBean(LeveePersistenceAdapter.class)
    @ConditionalOnEnabledHealthIndicator("levee")
    @ConditionalOnMissingBean(name = "leveeHealthIndicator")
    HealthIndicator leveeHealthIndicator(
        LeveePersistenceAdapter store, ObjectProvider<BrokerSupervisor> supervisor) {
      return new ReplicaHealthIndicator(
          store,
          () -> Optional.ofNullable(supervisor.getIfUnique()).flatMap(BrokerSupervisor::failure));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(Tags.class)
  static final class Meters {
    @Bean
    @ConditionalOnBean(LeveePersistenceAdapter.class)
    @ConditionalOnMissingBean
    StoreMeters leveeMeters(LeveePersistenceAdapter store) {
      return new StoreMeters(store::metrics, Tags.empty());
    }

    @Bean
    @ConditionalOnBean({LeveePersistenceAdapter.class, BrokerSupervisor.class})
    @ConditionalOnMissingBean
    ReplicaMeters leveeReplicaMeters(LeveePersistenceAdapter store) {
      return new ReplicaMeters(store::replicaStatus, Tags.empty());
    }
  }
}
