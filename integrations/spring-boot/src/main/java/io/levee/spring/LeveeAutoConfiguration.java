package io.levee.spring;

import org.apache.activemq.broker.BrokerService;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Import;

/**
 * Starts an ActiveMQ broker on the Levee store in {@code levee.directory}, connects Spring's JMS
 * support to it, and registers a health indicator and meters. Spring Boot applies this class
 * automatically, unless {@code levee.enabled} is {@code false}.
 *
 * <p>Each application context has its own broker, which stops when the context closes. The context
 * fails to start if:
 *
 * <ul>
 *   <li>a {@code levee.*} property is unknown;
 *   <li>{@code levee.directory} is not set;
 *   <li>that directory holds KahaDB's files and no Levee store;
 *   <li>another open context in this JVM uses that directory;
 *   <li>the store records a name other than {@code levee.broker.name}, and {@code
 *       levee.other-broker} is not {@code adopt}.
 * </ul>
 *
 * <p>If another process has the directory open, the start blocks until that process stops.
 *
 * <p>If the application declares its own {@link BrokerService} or {@link
 * io.levee.activemq.BrokerSupervisor} bean, no broker is started. The health indicator and the
 * meters then report on the application's {@link io.levee.activemq.LeveePersistenceAdapter} bean.
 */
@AutoConfiguration(
    beforeName = {
      "org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration",
      "org.springframework.boot.autoconfigure.jms.activemq.ActiveMQAutoConfiguration" // Boot 3
    })
@ConditionalOnBooleanProperty(name = "levee.enabled", matchIfMissing = true)
@Import({
  BrokerPropertyCheck.class,
  BrokerConfiguration.class,
  ConnectionConfiguration.class,
  ClusterClientConfiguration.class,
  MonitoringConfiguration.class
})
public final class LeveeAutoConfiguration {

  LeveeAutoConfiguration() {}
}
