package io.levee.spring;

import io.levee.activemq.LeveeFileLocker;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import io.levee.store.PropertyNames;
import io.levee.store.PropertyNames.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Fails the start on an unknown {@code levee.*} property, before the store is opened. A typo would
 * otherwise switch off an archive or replication unnoticed.
 */
final class BrokerPropertyCheck implements BeanFactoryPostProcessor {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerPropertyCheck.class);
  private static final String DIRECTORY = "levee.directory";

  /** One file of properties may serve both starters. */
  private static final List<String> OF_STORE_STARTER =
      List.of(
          "jobs.application",
          "jobs.create-tables",
          "jobs.takeover-after",
          "listener.auto-startup",
          "listener.backoff",
          "listener.backoff[]",
          "listener.max-connections");

  /** Bean properties that ActiveMQ sets, overwriting any bound value. */
  private static final Set<String> SET_BY_BROKER =
      Set.of(
          "broker-name", "broker-service", "usage-manager", "locker.lockable", "locker.directory");

  private static final List<String> KNOWN =
      Stream.of(
              Stream.of("enabled"),
              OF_STORE_STARTER.stream(),
              PropertyNames.ofRecord("broker.", BrokerProperties.class),
              PropertyNames.ofRecord("archive.", ArchiveProperties.class),
              PropertyNames.ofBean("", LeveePersistenceAdapter.class),
              PropertyNames.ofBean("store-quotas[].", StoreQuota.class),
              PropertyNames.ofBean("locker.", LeveeFileLocker.class))
          .flatMap(names -> names)
          .filter(name -> !SET_BY_BROKER.contains(name))
          .distinct()
          .toList();

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    ConfigurableEnvironment environment =
        beans.getBean("environment", ConfigurableEnvironment.class);
    List<String> unknown = unknownIn(environment);
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          String.join(" ", unknown)
              + " Correct or remove each name; Levee's spring-boot.md lists the properties. Give"
              + " the application's own settings another prefix.");
    }

    BeanFactory parent = beans.getParentBeanFactory();
    if (parent != null && parent.containsBean("leveeBrokerSlot")) {
      String own = environment.getProperty(DIRECTORY);
      String inherited = parent.getBean("environment", Environment.class).getProperty(DIRECTORY);
      if (own != null && !own.equals(inherited)) {
        LOG.warn(
            "Levee ignores {}={}: a child context uses the broker of its parent, in {}. For two"
                + " brokers, use contexts that are not parent and child.",
            DIRECTORY,
            own,
            inherited);
      }
    }
  }

  /** Returns one message for each such property. */
  static List<String> unknownIn(ConfigurableEnvironment environment) {
    return new PropertyNames(KNOWN, Map.of())
        .check(
            environment.getPropertySources().stream()
                .flatMap(BrokerPropertyCheck::sources)
                .toList());
  }

  private static Stream<Source> sources(PropertySource<?> source) {
    if (source instanceof CompositePropertySource composite) {
      return composite.getPropertySources().stream().flatMap(BrokerPropertyCheck::sources);
    }
    boolean variables = source instanceof SystemEnvironmentPropertySource;
    return source instanceof EnumerablePropertySource<?> all
        ? Stream.of(
            new Source(all.getName(), variables, List.of(all.getPropertyNames()), all::getProperty))
        : Stream.empty();
  }
}
