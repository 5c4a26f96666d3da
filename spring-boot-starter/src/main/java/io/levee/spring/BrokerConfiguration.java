package io.levee.spring;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import org.apache.activemq.broker.BrokerService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.activemq.autoconfigure.ActiveMQConnectionDetails;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** The store, the broker and the connection to it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(BrokerService.class)
@EnableConfigurationProperties(BrokerProperties.class)
final class BrokerConfiguration {

  private static final int HEAP_PERCENT = 25;

  /** The broker starts and stops it. */
  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  @ConfigurationProperties("levee")
  LeveePersistenceAdapter leveePersistenceAdapter(Environment environment) {
    String directory = environment.getProperty("levee.directory");
    if (directory == null || directory.isBlank()) {
      // Spring Boot would otherwise start a broker that keeps messages only in memory.
      throw new InvalidConfigurationPropertyValueException(
          "levee.directory",
          directory,
          "Set levee.directory to the directory for the messages, or set levee.enabled=false.");
    }
    return new LeveePersistenceAdapter();
  }

  @Bean(initMethod = "start", destroyMethod = "stop")
  @Lazy(false)
  BrokerService leveeBroker(
      LeveePersistenceAdapter store,
      BrokerProperties properties,
      ObjectProvider<BrokerCustomizer> customizers)
      throws Exception {
    BrokerService broker = new BrokerService();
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
    for (BrokerCustomizer customizer : customizers.orderedStream().toList()) {
      customizer.customize(broker);
    }
    return broker;
  }

  /** Depends on the broker, so Spring starts the broker before its clients and stops it last. */
  @Bean
  @ConditionalOnMissingBean
  ActiveMQConnectionDetails leveeConnectionDetails(BrokerService broker, Environment environment) {
    return new Connection(
        environment.getProperty(
            "spring.activemq.broker-url", "vm://" + broker.getBrokerName() + "?create=false"),
        environment.getProperty("spring.activemq.user"),
        environment.getProperty("spring.activemq.password"));
  }

  private static final class Connection implements ActiveMQConnectionDetails {

    private final String brokerUrl;
    private final String user;
    private final String password;

    Connection(String brokerUrl, String user, String password) {
      this.brokerUrl = brokerUrl;
      this.user = user;
      this.password = password;
    }

    @Override
    public String getBrokerUrl() {
      return brokerUrl;
    }

    @Override
    public String getUser() {
      return user;
    }

    @Override
    public String getPassword() {
      return password;
    }
  }
}
