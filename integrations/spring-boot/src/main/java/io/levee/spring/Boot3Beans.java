package io.levee.spring;

import io.levee.activemq.BrokerSupervisor;
import io.levee.activemq.LeveePersistenceAdapter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Implements the two interfaces that Spring Boot 3 has in other packages than Spring Boot 4. They
 * are proxies, because Maven cannot put two versions of one artifact on the compile class path.
 * {@code scripts/spring-boot-matrix} tests them.
 */
final class Boot3Beans {

  static final String CONNECTION_DETAILS =
      "org.springframework.boot.autoconfigure.jms.activemq.ActiveMQConnectionDetails";
  static final String HEALTH_INDICATOR = "org.springframework.boot.actuate.health.HealthIndicator";
  private static final String HEALTH = "org.springframework.boot.actuate.health.Health";

  private Boot3Beans() {}

  /** Registers the counterpart of {@link ConnectionConfiguration.Boot4}. */
  record ConnectionRegistrar(BeanFactory beans, Environment environment, ClassLoader loader)
      implements ImportBeanDefinitionRegistrar {

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata source, BeanDefinitionRegistry registry) {
      boolean replicated = registry.containsBeanDefinition("leveeBrokerSupervisor");
      RootBeanDefinition bean = proxyBean(CONNECTION_DETAILS, loader, () -> methods(replicated));
      bean.setDependsOn(replicated ? "leveeBrokerSupervisor" : "leveeBroker");
      registry.registerBeanDefinition(
          replicated ? "leveeClusterConnectionDetails" : "leveeConnectionDetails", bean);
    }

    private Map<String, Callable<Object>> methods(boolean replicated) {
      String url =
          replicated
              ? BrokerConnection.clusterUrl(environment)
              : BrokerConnection.embeddedUrl(beans.getBean(BrokerSlot.class), environment);
      return connectionMethods(url, environment);
    }
  }

  /** Registers the counterpart of {@link OwnBrokerAutoConfiguration.Boot4}. */
  record OwnConnectionRegistrar(BeanFactory beans, Environment environment, ClassLoader loader)
      implements ImportBeanDefinitionRegistrar {

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata source, BeanDefinitionRegistry registry) {
      registry.registerBeanDefinition(
          "leveeOwnConnectionDetails",
          proxyBean(
              CONNECTION_DETAILS,
              loader,
              () -> connectionMethods(beans.getBean(OwnBroker.class).url(), environment)));
    }
  }

  private static Map<String, Callable<Object>> connectionMethods(
      String url, Environment environment) {
    BrokerConnection connection = new BrokerConnection(url, environment);
    return Map.of(
        "getBrokerUrl", connection::getBrokerUrl,
        "getUser", connection::getUser,
        "getPassword", connection::getPassword);
  }

  /** Registers the counterpart of {@link MonitoringConfiguration.StoreHealth}. */
  record HealthRegistrar(BeanFactory beans, Environment environment, ClassLoader loader)
      implements ImportBeanDefinitionRegistrar {

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata source, BeanDefinitionRegistry registry) {
      boolean byDefault =
          environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
      if (environment.getProperty("management.health.levee.enabled", Boolean.class, byDefault)) {
        registry.registerBeanDefinition(
            "leveeHealthIndicator", proxyBean(HEALTH_INDICATOR, loader, this::methods));
      }
    }

    private Map<String, Callable<Object>> methods() {
      BrokerHealthCheck check =
          new BrokerHealthCheck(
              beans.getBean(LeveePersistenceAdapter.class),
              beans.getBeanProvider(BrokerSupervisor.class),
              beans.getBeanProvider(ClusterConnections.class));
      return Map.of("health", () -> health(check.report()));
    }

    private Object health(HealthReport report) throws ReflectiveOperationException {
      Object builder =
          loader.loadClass(HEALTH).getMethod("status", String.class).invoke(null, report.status());
      builder.getClass().getMethod("withDetails", Map.class).invoke(builder, report.details());
      return builder.getClass().getMethod("build").invoke(builder);
    }
  }

  /** Defines a bean of an interface whose abstract methods take no arguments. */
  private static RootBeanDefinition proxyBean(
      String typeName, ClassLoader loader, Supplier<Map<String, Callable<Object>>> methods) {
    Class<?> type = ClassUtils.resolveClassName(typeName, loader);
    RootBeanDefinition bean = new RootBeanDefinition(type);
    bean.setInstanceSupplier(
        () -> Proxy.newProxyInstance(loader, new Class<?>[] {type}, handler(methods.get())));
    return bean;
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  private static InvocationHandler handler(Map<String, Callable<Object>> methods) {
    return (proxy, method, arguments) -> {
      if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, arguments);
      }
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        case "toString" -> "Levee's implementation of " + methods.keySet();
        default -> methods.get(method.getName()).call();
      };
    };
  }
}
