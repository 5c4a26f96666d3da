package io.levee.examples.orders;

import io.levee.activemq.LeveePersistenceAdapter;
import java.io.IOException;
import org.apache.activemq.broker.BrokerService;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The embedded broker. Spring Boot configures connections to a broker, but not a broker with a
 * persistent store.
 */
@Configuration(proxyBeanMethods = false)
class BrokerConfiguration {

  /** Configured by the {@code levee.*} properties. The broker starts and stops it. */
  @Bean(destroyMethod = "")
  @ConfigurationProperties("levee")
  LeveePersistenceAdapter store() {
    return new LeveePersistenceAdapter();
  }

  @Bean(initMethod = "start", destroyMethod = "stop")
  BrokerService broker(LeveePersistenceAdapter store) throws IOException {
    BrokerService broker = new BrokerService();
    broker.setBrokerName("orders");
    broker.setDataDirectoryFile(store.getDirectory().getAbsoluteFile().getParentFile());
    broker.setPersistenceAdapter(store);
    broker.getManagementContext().setCreateConnector(false); // no remote JMX port
    broker.setUseShutdownHook(false); // Spring stops the broker after its clients
    return broker;
  }
}
