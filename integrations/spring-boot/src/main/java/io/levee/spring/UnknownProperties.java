package io.levee.spring;

import static org.springframework.core.env.StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME;

import io.levee.activemq.LeveeFileLocker;
import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.activemq.StoreQuota;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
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
  private static final Set<String> SYSTEM_PROPERTIES =
      Set.of("levee.native.dir", "levee.index", "levee.network.mount", "levee.mount.allow");

  /** The variables that Kubernetes sets for each service whose name begins with "levee". */
  private static final Pattern KUBERNETES_SERVICE =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_\\d+_.+)?)");

  /** One file of properties may serve both starters. */
  private static final List<String> OF_STORE_STARTER =
      List.of(
          "datasource.max-connections",
          "datasource.max-wait",
          "listener.auto-startup",
          "listener.backoff");

  private static final List<ConfigurationPropertyName> LISTS =
      Stream.of("levee.broker.connectors", "levee.listener.backoff")
          .map(ConfigurationPropertyName::of)
          .toList();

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
              OF_STORE_STARTER.stream(),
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
    List<EnumerablePropertySource<?>> sources =
        environment.getPropertySources().stream().flatMap(UnknownProperties::enumerable).toList();
    return sources.stream()
        .flatMap(
            source ->
                Arrays.stream(source.getPropertyNames())
                    .filter(key -> key.matches("(?i)levee[._-].+") && !isBound(key, source))
                    .filter(key -> !isEmptyGroup(key, source) && !isPlaceholder(key, sources))
                    .flatMap(key -> report(key, source).stream()))
        .toList();
  }

  private static Stream<EnumerablePropertySource<?>> enumerable(PropertySource<?> source) {
    if (source instanceof CompositePropertySource composite) {
      return composite.getPropertySources().stream().flatMap(UnknownProperties::enumerable);
    }
    return source instanceof EnumerablePropertySource<?> names ? Stream.of(names) : Stream.empty();
  }

  /** YAML makes a property of a heading whose entries are commented out. */
  private static boolean isEmptyGroup(String key, PropertySource<?> source) {
    return String.valueOf(source.getProperty(key)).isEmpty()
        && KNOWN.stream().anyMatch(name -> (PREFIX + name).startsWith(key + "."));
  }

  /** Whether another property uses it, as in {@code levee.node-id=${LEVEE_NODE}}. */
  private static boolean isPlaceholder(String key, List<EnumerablePropertySource<?>> sources) {
    Pattern use = Pattern.compile("(?i)\\$\\{" + key.replaceAll("[^A-Za-z0-9]", ".") + "[:}]");
    return sources.stream()
        .flatMap(source -> Arrays.stream(source.getPropertyNames()).map(source::getProperty))
        .anyMatch(value -> value instanceof String text && use.matcher(text).find());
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
            && LISTS.stream()
                .map(single::containsDescendantOf)
                .anyMatch(ConfigurationPropertyState.PRESENT::equals))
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
    String start = "Levee does not know the property '%s' in %s.".formatted(key, source.getName());
    if (SYSTEM_PROPERTIES.contains(key)) {
      return System.getProperty(key) != null
          ? Optional.empty()
          : Optional.of(start + " It works only as a system property: -D" + key + "=VALUE.");
    }
    String typed = key.substring(PREFIX.length());
    boolean variable = source instanceof SystemEnvironmentPropertySource;
    boolean system = source.getName().equals(SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    if (key.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && !system) {
      return Optional.of(
          start
              + Spelling.nearest(typed, KNOWN)
                  .or(() -> Spelling.overlapping(typed, KNOWN))
                  .map(name -> " Did you mean '" + PREFIX + name + "'?")
                  .orElse(""));
    }
    // Only near misses: scripts and builds set names such as LEVEE_JAVA_OPTS for other programs.
    return Spelling.nearest(typed, KNOWN)
        .filter(name -> !KUBERNETES_SERVICE.matcher(key).matches())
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
