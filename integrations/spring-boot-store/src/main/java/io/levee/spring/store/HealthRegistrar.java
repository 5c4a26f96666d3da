package io.levee.spring.store;

import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers the health indicator as a proxy, because Spring Boot 3 and 4 have no common type for
 * it.
 */
record HealthRegistrar(BeanFactory beans, Environment environment, ClassLoader loader)
    implements ImportBeanDefinitionRegistrar {

  private static final String NAME = "leveeHealthIndicator";

  @Override
  public void registerBeanDefinitions(AnnotationMetadata source, BeanDefinitionRegistry registry) {
    boolean byDefault =
        environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
    if (beans.containsBean(NAME)
        || !environment.getProperty("management.health.levee.enabled", Boolean.class, byDefault)) {
      return;
    }
    new OptionalTypes((ConfigurableListableBeanFactory) beans)
        .find(
            "org.springframework.boot.health.contributor.HealthIndicator",
            "org.springframework.boot.actuate.health.HealthIndicator")
        .ifPresent(type -> {
          RootBeanDefinition bean = new RootBeanDefinition(type);
          bean.setInstanceSupplier(
              () -> Proxy.newProxyInstance(loader, new Class<?>[] {type}, indicator()));
          registry.registerBeanDefinition(NAME, bean);
        });
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
  private InvocationHandler indicator() {
    JobsHealthCheck check =
        new JobsHealthCheck(
            LeveeStoreAutoConfiguration.lazyStore((ConfigurableListableBeanFactory) beans, NAME),
            beans.getBean(JobStore.class),
            beans.getBeanProvider(ListenerContainer.class));
    return (proxy, method, arguments) -> {
      if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, arguments);
      }
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> System.identityHashCode(proxy);
        case "toString" -> NAME;
        default -> health(method.getReturnType(), check.report());
      };
    };
  }

  private static Object health(Class<?> type, JobsHealthCheck.Report report)
      throws ReflectiveOperationException {
    Object builder = type.getMethod("status", String.class).invoke(null, report.status());
    OptionalTypes.call(builder, "withDetails", Map.class, report.details());
    return OptionalTypes.call(builder, "build");
  }

  /** Reports whether jobs can be enqueued and processed, from memory and without the database. */
  private record JobsHealthCheck(
      Supplier<MessageStore> store, JobStore jobs, ObjectProvider<ListenerContainer> listeners) {

    record Report(String status, Map<String, Object> details) {}

    Report report() {
      StoreMetrics metrics;
      try {
        metrics = store.get().metrics();
      } catch (StoreException e) {
        return new Report("DOWN", Map.of("reason", e.getMessage()));
      }
      StoreStatus status = metrics.status();
      List<String> problems = new ArrayList<>();
      if (!status.failure().isEmpty()) {
        problems.add(status.failure());
      }
      listeners.ifAvailable(container -> problems.addAll(container.failures()));
      jobs.problem().ifPresent(problems::add);

      Map<String, Object> details = new LinkedHashMap<>();
      jobs.owner().ifPresent(owner -> details.put("owner", owner));
      details.put("diskBytes", status.diskBytes());
      details.put("usableDiskBytes", status.usableDiskBytes());
      details.put("reserveBytes", status.reserveBytes());
      if (!problems.isEmpty()) {
        details.put("reason", String.join("; ", problems));
        return new Report("DOWN", details);
      }
      if (status.usableDiskBytes() <= status.reserveBytes()) {
        details.put(
            "reason",
            "Free disk space is down to levee.disk-reserve, so this instance's store takes no job. Free some space.");
        return new Report("OUT_OF_SERVICE", details);
      }
      return new Report("UP", details);
    }
  }
}
