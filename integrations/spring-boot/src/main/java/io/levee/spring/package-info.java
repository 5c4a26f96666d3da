/**
 * Runs an ActiveMQ broker on a Levee store inside a Spring Boot 3.5 or 4 application.
 *
 * <p>Add the dependency {@code io.levee:levee-spring-boot-starter}, and set {@code
 * levee.directory=data/levee} in {@code application.properties}. {@code JmsTemplate} and
 * {@code @JmsListener} then use the embedded broker, and persistent messages survive restarts. Each
 * property of {@link io.levee.activemq.LeveePersistenceAdapter} is available with the prefix {@code
 * levee.}, such as {@code levee.disk-reserve=1gb}.
 *
 * <p>For other broker settings, declare a {@link io.levee.spring.BrokerCustomizer} bean:
 *
 * <pre>
 * &#64;Bean
 * BrokerCustomizer noAdvisories() {
 *   return broker -&gt; broker.setAdvisorySupport(false);
 * }
 * </pre>
 *
 * <p>{@link io.levee.spring.LeveeAutoConfiguration} describes the broker's life cycle.
 */
package io.levee.spring;
