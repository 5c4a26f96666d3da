package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;

/** The store and the broker. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean({BrokerService.class, BrokerSupervisor.class})
@EnableConfigurationProperties({BrokerProperties.class, ArchiveProperties.class})
final class BrokerConfiguration {

  private static final int HEAP_PERCENT = 25;

  /** The broker starts and stops it. */
  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  @ConfigurationProperties("levee")
  LeveePersistenceAdapter leveePersistenceAdapter(
      ConfigurableEnvironment environment, ArchiveProperties archive) {
    String directory = environment.getProperty("levee.directory");
    if (directory == null || directory.isBlank()) {
      // Spring Boot would otherwise start a broker that keeps messages only in memory.
      throw new InvalidConfigurationPropertyValueException(
          "levee.directory",
          directory,
          "Set levee.directory to the directory for the messages, or set levee.enabled=false.");
    }
    LeveePersistenceAdapter store = new LeveePersistenceAdapter();
    store.setOtherBroker("refuse"); // levee.other-broker is bound afterwards
    archive.applyTo(store);
    return store;
  }

  /** The broker depends on it, so Spring closes it after the broker has stopped. */
  @Bean
  BrokerSlot leveeBrokerSlot() {
    return new BrokerSlot();
  }

  @Bean(initMethod = "start", destroyMethod = "stop")
  @Lazy(false)
  @Conditional(OnReplication.Absent.class)
  BrokerService leveeBroker(
      LeveePersistenceAdapter store,
      BrokerSlot slot,
      BrokerProperties properties,
      ObjectProvider<BrokerCustomizer> customizers)
      throws Exception {
    return newBroker(store, slot, properties, customizers.orderedStream().toList());
  }

  /** Each step-down replaces the broker, so that cannot be a bean. A standby does not block. */
  @Bean
  @Lazy(false)
  @Conditional(OnReplication.class)
  BrokerSupervisor leveeBrokerSupervisor(
      LeveePersistenceAdapter store,
      BrokerSlot slot,
      BrokerProperties properties,
      ObjectProvider<BrokerCustomizer> customizers)
      throws Exception {
    // Resolved here: the supervisor's thread must not create beans while this one waits for it.
    List<BrokerCustomizer> all = customizers.orderedStream().toList();
    return BrokerSupervisor.start(() -> newBroker(store, slot, properties, all));
  }

  private static BrokerService newBroker(
      LeveePersistenceAdapter store,
      BrokerSlot slot,
      BrokerProperties properties,
      List<BrokerCustomizer> customizers)
      throws Exception {
    BrokerService broker = new EmbeddedBroker(slot.vmHost());
    broker.setBrokerName(properties.name());
    if (store.getDirectory() != null) {
      broker.setDataDirectoryFile(new File(store.getDirectory(), "broker-data"));
    }
    broker.setPersistenceAdapter(store);
    broker.setSchedulerSupport(properties.scheduler());
    broker.getSystemUsage().getMemoryUsage().setPercentOfJvmHeap(HEAP_PERCENT);
    broker.getManagementContext().setCreateConnector(false);
    broker.setUseShutdownHook(false);
    for (String uri : properties.connectors()) {
      broker.addConnector(uri);
    }
    for (BrokerCustomizer customizer : customizers) {
      customizer.customize(broker);
    }
    slot.reserveFor(broker); // last, because a customizer can change the name or the directory
    return broker;
  }
}
