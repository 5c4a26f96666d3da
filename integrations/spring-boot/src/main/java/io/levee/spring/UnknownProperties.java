package io.levee.spring;

import io.levee.activemq.LeveeFileLocker;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds {@code levee.*} properties that have no effect. Reports omit values: some are secrets. */
final class UnknownProperties {

  private static final String PREFIX = "levee.";
  private static final String NATIVE_DIRECTORY = "levee.native.dir";
  private static final ConfigurationPropertyName CONNECTORS =
      ConfigurationPropertyName.of("levee.broker.connectors");

  private static final ConfigurationPropertyName QUOTAS =
      ConfigurationPropertyName.of("levee.store-quotas");
  private static final List<ConfigurationPropertyName> QUOTA_PROPERTIES =
      properties(StoreQuota.class).map(ConfigurationPropertyName::of).toList();

  /** Bean properties that ActiveMQ sets, overwriting any bound value. */
  private static final Set<String> SET_BY_BROKER =
      Set.of(
          "broker-name", "broker-service", "usage-manager", "locker.lockable", "locker.directory");

  /** Without the prefix. */
  private static final List<String> KNOWN =
      Stream.of(
              Stream.of("enabled"),
              components("broker.", BrokerProperties.class),
              components("archive.", ArchiveProperties.class),
              properties(LeveePersistenceAdapter.class),
              properties(LeveeFileLocker.class).map(name -> "locker." + name))
          .flatMap(names -> names)
          .filter(name -> !SET_BY_BROKER.contains(name))
          .distinct()
          .toList();

  private UnknownProperties() {}

  /** Returns one message for each such property. */
  static List<String> in(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream().flatMap(UnknownProperties::reports).toList();
  }

  private static Stream<String> reports(PropertySource<?> source) {
    if (source instanceof CompositePropertySource composite) {
      return composite.getPropertySources().stream().flatMap(UnknownProperties::reports);
    }
    if (!(source instanceof EnumerablePropertySource<?> enumerable)) {
      return Stream.empty();
    }
    return Arrays.stream(enumerable.getPropertyNames())
        .filter(key -> key.matches("(?i)levee[._-].+") && !isBound(key, source))
        .flatMap(key -> report(key, source).stream());
  }

  /** Asks Spring Boot about a source with only this key, so that its relaxed rules decide. */
  private static boolean isBound(String key, PropertySource<?> source) {
    Map<String, Object> entry = Map.of(key, "");
    ConfigurationPropertySource single =
        ConfigurationPropertySource.from(
            source instanceof SystemEnvironmentPropertySource
                ? new SystemEnvironmentPropertySource(source.getName(), entry)
                : new MapPropertySource(source.getName(), entry));
    return (key.matches(".*\\d[]_]?")
            && single.containsDescendantOf(CONNECTORS) == ConfigurationPropertyState.PRESENT)
        || isOfQuota(single)
        || KNOWN.stream()
            .map(name -> ConfigurationPropertyName.of(PREFIX + name))
            .anyMatch(name -> single.getConfigurationProperty(name) != null);
  }

  /** Whether the source's only key is a property of an entry in {@code levee.store-quotas}. */
  private static boolean isOfQuota(ConfigurationPropertySource single) {
    int depth = QUOTAS.getNumberOfElements();
    return single instanceof IterableConfigurationPropertySource names
        && names.stream()
            .filter(name -> name.getNumberOfElements() == depth + 2 && name.isNumericIndex(depth))
            .anyMatch(
                name ->
                    QUOTA_PROPERTIES.contains(name.subName(depth + 1))
                        && QUOTAS.isAncestorOf(name));
  }

  private static Optional<String> report(String key, PropertySource<?> source) {
    String start =
        "Levee ignores the unknown property '%s' in %s.".formatted(key, source.getName());
    if (key.equals(NATIVE_DIRECTORY)) {
      return System.getProperty(key) != null
          ? Optional.empty()
          : Optional.of(start + " It works only as a system property: -D" + key + "=DIRECTORY.");
    }
    String typed = key.substring(PREFIX.length());
    if (key.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
      return Optional.of(
          start
              + Spelling.nearest(typed, KNOWN)
                  .or(() -> Spelling.overlapping(typed, KNOWN))
                  .map(name -> " Did you mean '" + PREFIX + name + "'?")
                  .orElse(" Remove it, or look up the name in Levee's spring-boot.md."));
    }
    // Only near misses: scripts and Kubernetes set variables such as LEVEE_SERVICE_HOST.
    boolean variable = source instanceof SystemEnvironmentPropertySource;
    return Spelling.nearest(typed, KNOWN)
        .map(name -> PREFIX + name)
        .map(name -> variable ? name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_") : name)
        .map(name -> start + " Did you mean '" + name + "'?");
  }

  private static Stream<String> components(String prefix, Class<? extends Record> group) {
    return Arrays.stream(group.getRecordComponents())
        .map(component -> prefix + dashed(component.getName()));
  }

  private static Stream<String> properties(Class<?> bean) {
    return Arrays.stream(bean.getMethods())
        .filter(method -> method.getName().startsWith("set") && method.getParameterCount() == 1)
        .map(method -> dashed(method.getName().substring("set".length())))
        .sorted();
  }

  private static String dashed(String camelCase) {
    return camelCase.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }
}
