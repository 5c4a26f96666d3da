package io.levee.store;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds {@code levee.*} properties that have no effect in a Spring Boot starter. It is in this
 * module, and needs no Spring, because the two starters share no other code. Reports omit values:
 * some are secrets.
 *
 * @param known dashed names without the prefix, in which {@code []} stands for any index
 * @param refused other such names, each with the sentence that says what to do instead
 */
@Internal
public record PropertyNames(List<String> known, Map<String, String> refused) {

  /** A file, the command line, the system properties or the environment variables. */
  public record Source(
      String name, boolean variables, List<String> keys, Function<String, Object> values) {}

  private static final String PREFIX = "levee.";
  private static final Set<String> SYSTEM_PROPERTIES =
      Set.of("levee.native.dir", "levee.index", "levee.network.mount", "levee.mount.allow");

  /** The variables that Kubernetes sets for each service whose name begins with "levee". */
  private static final Pattern KUBERNETES_SERVICE =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_\\d+_.+)?)");

  /** Returns the names that bind to a record and to the records in it. */
  public static Stream<String> ofRecord(String prefix, Class<?> type) {
    return Arrays.stream(type.getRecordComponents())
        .flatMap(component -> {
          String name = prefix + dashed(component.getName());
          if (component.getType().isRecord()) {
            return ofRecord(name + ".", component.getType());
          }
          return component.getType() == List.class ? Stream.of(name, name + "[]") : Stream.of(name);
        });
  }

  /** Returns the names that bind to the setters of a bean. */
  public static Stream<String> ofBean(String prefix, Class<?> type) {
    return Arrays.stream(type.getMethods())
        .filter(method -> method.getName().startsWith("set") && method.getParameterCount() == 1)
        .map(method -> prefix + dashed(method.getName().substring("set".length())))
        .sorted();
  }

  /** Returns one message for each property that has no effect. */
  public List<String> check(List<Source> sources) {
    return sources.stream()
        .flatMap(source ->
            source.keys().stream()
                .filter(key -> key.matches("(?i)levee[._-].+"))
                .filter(key -> known.stream().noneMatch(name -> binds(key, source, name)))
                .filter(key -> !isEmptyGroup(key, source) && !isPlaceholder(key, sources))
                .flatMap(key -> refusal(key, source).or(() -> report(key, source)).stream()))
        .map(PlainText::of)
        .toList();
  }

  /** Spring Boot's relaxed binding. */
  private static boolean binds(String key, Source source, String name) {
    String path = PREFIX + name.replace("[]", ".0");
    String joined = path.replace("-", "");
    if (source.variables()) {
      String variable = elements(key, "_");
      if (variable.equalsIgnoreCase(joined) || variable.equalsIgnoreCase(path.replace('-', '.'))) {
        return true;
      }
    }
    return elements(key, "[.\\[\\]]+").equalsIgnoreCase(joined);
  }

  /** Returns the letters and digits of each element, with 0 for any index, joined by dots. */
  private static String elements(String key, String separator) {
    return Arrays.stream(key.split(separator))
        .map(part -> part.matches("\\d+") ? "0" : part.replaceAll("[^A-Za-z0-9]", ""))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("."));
  }

  /** YAML makes a property of a heading whose entries are commented out. */
  private boolean isEmptyGroup(String key, Source source) {
    return String.valueOf(source.values().apply(key)).isEmpty()
        && Stream.concat(known.stream(), refused.keySet().stream())
            .anyMatch(name -> (PREFIX + name).startsWith(key + "."));
  }

  /** Whether another property uses it, as in {@code levee.node-id=${LEVEE_NODE}}. */
  private static boolean isPlaceholder(String key, List<Source> sources) {
    Pattern use = Pattern.compile("(?i)\\$\\{" + key.replaceAll("[^A-Za-z0-9]", ".") + "[:}]");
    return sources.stream()
        .flatMap(source -> source.keys().stream().map(source.values()))
        .anyMatch(value -> value instanceof String text && use.matcher(text).find());
  }

  private Optional<String> refusal(String key, Source source) {
    return refused.keySet().stream()
        .filter(name -> binds(key, source, name))
        .findFirst()
        .map(refused::get)
        .map(why -> "The property '%s' in %s has no effect. %s".formatted(key, source.name(), why));
  }

  private Optional<String> report(String key, Source source) {
    String start = "Levee does not know the property '%s' in %s.".formatted(key, source.name());
    if (SYSTEM_PROPERTIES.contains(key)) {
      return System.getProperty(key) != null
          ? Optional.empty()
          : Optional.of(start + " It works only as a system property: -D" + key + "=VALUE.");
    }
    String typed = key.substring(PREFIX.length());
    List<String> names = known.stream().filter(name -> !name.contains("[]")).toList();
    boolean system = source.name().equals("systemProperties");
    if (key.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && !system) {
      return Optional.of(
          start
              + Spelling.nearest(typed, names)
                  .or(() -> Spelling.overlapping(typed, names))
                  .map(name -> " Did you mean '" + PREFIX + name + "'?")
                  .orElse(""));
    }
    // Only near misses: scripts and builds set names such as LEVEE_JAVA_OPTS for other programs.
    return Spelling.nearest(typed, names)
        .filter(name -> !KUBERNETES_SERVICE.matcher(key).matches())
        .map(name -> source.variables() ? variable(PREFIX + name) : PREFIX + name)
        .map(name -> start + " Did you mean '" + name + "'?");
  }

  private static String variable(String name) {
    return name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
  }

  private static String dashed(String camelCase) {
    return camelCase.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }
}
