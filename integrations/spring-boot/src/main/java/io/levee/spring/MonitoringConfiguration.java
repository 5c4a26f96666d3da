package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.micrometer.ArchiveMeters;
import io.levee.micrometer.FlowControlMeters;
import io.levee.micrometer.PauseMeters;
import io.levee.micrometer.QuotaMeters;
import io.levee.micrometer.ReplicaMeters;
import io.levee.micrometer.StoreMeters;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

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
        LeveePersistenceAdapter store,
        ObjectProvider<BrokerSupervisor> supervisor,
        ObjectProvider<ClusterConnections> connections) {
      BrokerHealthCheck check = new BrokerHealthCheck(store, supervisor, connections);
      return () -> {
        HealthReport report = check.report();
        return Health.status(report.status()).withDetails(report.details()).build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = Boot3Beans.HEALTH_INDICATOR)
  @ConditionalOnBean(LeveePersistenceAdapter.class)
  @ConditionalOnMissingBean(name = "leveeHealthIndicator")
  @Import(Boot3Beans.HealthRegistrar.class)
  static final class Boot3StoreHealth {}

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
    @ConditionalOnBean(LeveePersistenceAdapter.class)
    @ConditionalOnMissingBean
    FlowControlMeters leveeFlowControlMeters(LeveePersistenceAdapter store) {
      return new FlowControlMeters(store::flowControlReasons, Tags.empty());
    }

    @Bean
    @ConditionalOnBean(LeveePersistenceAdapter.class)
    @ConditionalOnMissingBean
    PauseMeters leveePauseMeters(LeveePersistenceAdapter store) {
      return new PauseMeters(store::pausedDestinations, Tags.empty());
    }

    @Bean
    @ConditionalOnBean(LeveePersistenceAdapter.class)
    @ConditionalOnMissingBean
    QuotaMeters leveeQuotaMeters(LeveePersistenceAdapter store) {
      return new QuotaMeters(
          store.quotaLimits(), store::quotaUsage, store::quotaDrops, Tags.empty());
    }

    @Bean
    @ConditionalOnBean(LeveePersistenceAdapter.class)
    @ConditionalOnMissingBean(ArchiveMeters.class)
    MeterBinder leveeArchiveMeters(LeveePersistenceAdapter store) {
      return registry -> {
        if (store.archiveOptions().isPresent()) {
          new ArchiveMeters(store::archiveStatus, Tags.empty()).bindTo(registry);
        }
      };
    }

    @Bean
    @ConditionalOnBean({LeveePersistenceAdapter.class, BrokerSupervisor.class})
    @ConditionalOnMissingBean
    ReplicaMeters leveeReplicaMeters(LeveePersistenceAdapter store) {
      return new ReplicaMeters(store::replicaStatus, Tags.empty());
    }
  }
}
