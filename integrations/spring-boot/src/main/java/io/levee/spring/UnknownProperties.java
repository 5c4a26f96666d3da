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
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds {@code levee.*} properties that have no effect on the broker. */
final class UnknownProperties {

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

  private UnknownProperties() {}

  /** Returns one message for each such property. */
  static List<String> in(ConfigurableEnvironment environment) {
    return new PropertyNames(KNOWN, Map.of())
        .check(
            environment.getPropertySources().stream().flatMap(UnknownProperties::sources).toList());
  }

  private static Stream<Source> sources(PropertySource<?> source) {
    if (source instanceof CompositePropertySource composite) {
      return composite.getPropertySources().stream().flatMap(UnknownProperties::sources);
    }
    boolean variables = source instanceof SystemEnvironmentPropertySource;
    return source instanceof EnumerablePropertySource<?> all
        ? Stream.of(
            new Source(all.getName(), variables, List.of(all.getPropertyNames()), all::getProperty))
        : Stream.empty();
  }
}
