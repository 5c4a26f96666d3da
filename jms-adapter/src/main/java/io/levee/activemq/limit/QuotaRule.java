package io.levee.activemq.limit;

import io.levee.activemq.access.AdapterLog;
import io.levee.activemq.host.BadProperty;
import io.levee.store.PlainText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.filter.DestinationFilter;
import org.slf4j.LoggerFactory;

/**
 * One entry of {@code storeQuotas}.
 *
 * @param patterns the names and wildcards that it covers
 * @param perDestination whether each destination has the whole limit to itself
 */
public record QuotaRule(
    List<ActiveMQDestination> patterns, long limitBytes, boolean perDestination) {

  /**
   * Validates an entry. {@code queues} and {@code topics} are comma-separated patterns, or null.
   */
  public static QuotaRule parse(
      String queues, String topics, long limitBytes, boolean perDestination) {
    List<ActiveMQDestination> patterns = new ArrayList<>();
    names("queue", queues).forEach(name -> patterns.add(new ActiveMQQueue(name)));
    names("topic", topics).forEach(name -> patterns.add(new ActiveMQTopic(name)));
    if (patterns.isEmpty()) {
      throw BadProperty.of(
          "storeQuotas: an entry names no destination. Set its queue or topic, such as orders.>");
    }
    QuotaRule rule = new QuotaRule(List.copyOf(patterns), limitBytes, perDestination);
    if (limitBytes <= 0) {
      throw BadProperty.of(
          "storeQuotas: the entry for %s needs a limit above 0, such as 2gb."
              .formatted(rule.name()));
    }
    return rule;
  }

  private static List<String> names(String property, String list) {
    if (list == null) {
      return List.of();
    }
    List<String> names =
        Stream.of(list.split(",", -1))
            .map(name -> name.strip().replaceFirst("^" + property + "://", ""))
            .toList();
    if (!names.stream().allMatch(QuotaRule::isPattern)) {
      throw BadProperty.of(
          ("storeQuotas: '%s' is not a %s name or wildcard. Write it as in"
                  + " orders.eu, orders.* or orders.>; a * stands for one whole part of a name, and"
                  + " a final > for the rest. Put commas between several.")
              .formatted(list, property));
    }
    // Only a warning, because a destination can have such a name.
    if (names.stream().anyMatch(name -> name.matches("(?s).*[#;\\s].*"))) {
      LoggerFactory.getLogger(AdapterLog.NAME)
          .warn(
              "storeQuotas: the {} '{}' may cover nothing, because #, ; and spaces are part of a"
                  + " name. Put commas between names, and use > for the rest of a name, as in"
                  + " orders.>,invoices.>",
              property,
              PlainText.of(list));
    }
    return names;
  }

  /** ActiveMQ takes a misplaced wildcard literally, so the quota would silently cover nothing. */
  private static boolean isPattern(String name) {
    return !name.isEmpty()
        && !name.contains("://")
        && (name.indexOf('>') < 0 || name.indexOf('>') == name.length() - 1)
        && Stream.of(name.split("\\.", -1)).allMatch(part -> part.matches("[*>]|[^*>?]*"));
  }

  /** Refuses a pattern that occurs twice, since only one of its entries could apply. */
  public static void requireDistinct(List<QuotaRule> rules) {
    Set<ActiveMQDestination> seen = new HashSet<>();
    for (QuotaRule rule : rules) {
      for (ActiveMQDestination pattern : rule.patterns) {
        if (!seen.add(pattern)) {
          throw BadProperty.of(
              "storeQuotas: %s occurs twice. Keep one of its entries.".formatted(pattern));
        }
      }
    }
  }

  /**
   * Returns the rule with the most specific pattern for {@code name}. ActiveMQ's {@code
   * DestinationMap} would choose at random between {@code a.*} and {@code a.>}.
   */
  static Optional<QuotaRule> choose(List<QuotaRule> rules, ActiveMQDestination name) {
    return rules.stream()
        .flatMap(rule ->
            rule.patterns.stream()
                .filter(pattern -> DestinationFilter.parseFilter(pattern).matches(name))
                .map(pattern -> Map.entry(rank(pattern), rule)))
        .min(Comparator.comparing(Map.Entry::getKey))
        .map(Map.Entry::getValue);
  }

  /** One digit for each part of the name, so that the more specific pattern sorts first. */
  private static String rank(ActiveMQDestination pattern) {
    return Stream.of(pattern.getDestinationPaths())
        .map(part ->
            switch (part) {
              case DestinationFilter.ANY_DESCENDENT -> "2";
              case DestinationFilter.ANY_CHILD -> "1";
              default -> "0";
            })
        .collect(Collectors.joining());
  }

  /** The limit of each rule, by its name. */
  public static Map<String, Long> limits(List<QuotaRule> rules) {
    return rules.stream()
        .collect(Collectors.toUnmodifiableMap(QuotaRule::name, QuotaRule::limitBytes));
  }

  /** The name in logs, JMX and meters, such as {@code queue://orders.>}. */
  public String name() {
    return patterns.stream()
        .map(ActiveMQDestination::getQualifiedName)
        .collect(Collectors.joining(","));
  }
}
