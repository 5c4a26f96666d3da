package io.levee.spring;

import org.apache.activemq.broker.BrokerService;
import org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Import;

/**
 * Starts an ActiveMQ broker on a Levee store in {@code levee.directory}, and connects Spring's JMS
 * support to it. An application with its own {@link BrokerService} or {@code BrokerSupervisor} bean
 * gets only the health indicator and the meters. {@code levee.enabled=false} turns all of it off.
 */
@AutoConfiguration(before = ActiveMQAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "levee.enabled", matchIfMissing = true)
@Import({BrokerConfiguration.class, MonitoringConfiguration.class})
public final class LeveeAutoConfiguration {

  LeveeAutoConfiguration() {}
}
