package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import java.io.File;
import java.util.List;
import org.apache.activemq.broker.BrokerService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.activemq.autoconfigure.ActiveMQConnectionDetails;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** The store, the broker and the connection to it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean({BrokerService.class, BrokerSupervisor.class})
@EnableConfigurationProperties(BrokerProperties.class)
final class BrokerConfiguration {

  private static final int HEAP_PERCENT = 25;
  private static final String BROKER_URL = "spring.activemq.broker-url";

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
  @Conditional(OnReplication.Absent.class)
  BrokerService leveeBroker(
      LeveePersistenceAdapter store,
      BrokerProperties properties,
      ObjectProvider<BrokerCustomizer> customizers)
      throws Exception {
    return newBroker(store, properties, customizers.orderedStream().toList());
  }

  /** Each step-down replaces the broker, so that cannot be a bean. A standby does not block. */
  @Bean
  @Lazy(false)
  @Conditional(OnReplication.class)
  BrokerSupervisor leveeBrokerSupervisor(
      LeveePersistenceAdapter store,
      BrokerProperties properties,
      ObjectProvider<BrokerCustomizer> customizers)
      throws Exception {
    // Resolved here: the supervisor's thread must not create beans while this one waits for it.
    List<BrokerCustomizer> all = customizers.orderedStream().toList();
    return BrokerSupervisor.start(() -> newBroker(store, properties, all));
  }

  private static BrokerService newBroker(
      LeveePersistenceAdapter store,
      BrokerProperties properties,
      List<BrokerCustomizer> customizers)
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
    for (BrokerCustomizer customizer : customizers) {
      customizer.customize(broker);
    }
    return broker;
  }

  /** Depends on the broker, so Spring starts the broker before its clients and stops it last. */
  @Bean
  @ConditionalOnMissingBean
  @Conditional(OnReplication.Absent.class)
  ActiveMQConnectionDetails leveeConnectionDetails(BrokerService broker, Environment environment) {
    return connection(
        environment.getProperty(BROKER_URL, "vm://" + broker.getBrokerName() + "?create=false"),
        environment);
  }

  /** The active broker may be in another process, so there is no default. */
  @Bean
  @ConditionalOnMissingBean
  @Conditional(OnReplication.class)
  @DependsOn("leveeBrokerSupervisor")
  ActiveMQConnectionDetails leveeClusterConnectionDetails(Environment environment) {
    String url = environment.getProperty(BROKER_URL, "");
    if (url.isBlank() || url.contains("vm:")) {
      throw new InvalidConfigurationPropertyValueException(
          BROKER_URL,
          url,
          "With replication, only the leader runs a broker. Set spring.activemq.broker-url to the"
              + " connectors of all nodes, such as"
              + " failover:(tcp://mq1:61616,tcp://mq2:61616,tcp://mq3:61616)?maxReconnectDelay=100.");
    }
    return connection(url, environment);
  }

  private static Connection connection(String url, Environment environment) {
    return new Connection(
        url,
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
