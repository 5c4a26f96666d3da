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
 * @param limitBytes null if it drops only by count
 * @param maxMessages null if it has no such limit
 * @param perDestination whether each destination has the whole limit to itself
 */
public record QuotaRule(
    List<ActiveMQDestination> patterns,
    Long limitBytes,
    Long maxMessages,
    WhenFull whenFull,
    boolean perDestination) {

  /** What happens at the limit. */
  public enum WhenFull {
    BLOCK,
    DROP_OLDEST,
    DEAD_LETTER_OLDEST
  }

  /**
   * Validates an entry. {@code queues} and {@code topics} are comma-separated patterns, or null.
   */
  public static QuotaRule parse(
      String queues,
      String topics,
      Long limitBytes,
      Long maxMessages,
      WhenFull whenFull,
      boolean perDestination) {
    List<ActiveMQDestination> patterns = new ArrayList<>();
    names("queue", queues).forEach(name -> patterns.add(new ActiveMQQueue(name)));
    names("topic", topics).forEach(name -> patterns.add(new ActiveMQTopic(name)));
    if (patterns.isEmpty()) {
      throw BadProperty.of(
          "storeQuotas: an entry names no destination. Set its queue or topic, such as orders.>");
    }
    QuotaRule rule =
        new QuotaRule(List.copyOf(patterns), limitBytes, maxMessages, whenFull, perDestination);
    if (maxMessages != null && (maxMessages <= 0 || !rule.drops())) {
      throw BadProperty.of(
          ("storeQuotas: the entry for %s has maxMessages=%d. Remove that, or set it above 0 and"
                  + " set whenFull to drop_oldest or dead_letter_oldest.")
              .formatted(rule.name(), maxMessages));
    }
    if (limitBytes == null ? maxMessages == null : limitBytes <= 0) {
      throw BadProperty.of(
          "storeQuotas: the entry for %s needs a limit above 0, such as 2gb%s."
              .formatted(rule.name(), rule.drops() ? ", or only maxMessages" : ""));
    }
    return rule;
  }

  public boolean drops() {
    return whenFull != WhenFull.BLOCK;
  }

  public boolean deadLetters() {
    return whenFull == WhenFull.DEAD_LETTER_OLDEST;
  }

  /** Whether a backlog must lose its oldest message. The newest stays, however large it is. */
  public boolean isExceededBy(QuotaCap.Size backlog) {
    return (maxMessages != null && backlog.messages() > maxMessages)
        || (limitBytes != null && backlog.bytes() > limitBytes && backlog.messages() > 1);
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

  /** The limit of each rule that blocks, by its name. */
  public static Map<String, Long> limits(List<QuotaRule> rules) {
    return rules.stream()
        .filter(rule -> !rule.drops())
        .collect(Collectors.toUnmodifiableMap(QuotaRule::name, QuotaRule::limitBytes));
  }

  /** The name in logs, JMX and meters, such as {@code queue://orders.>}. */
  public String name() {
    return patterns.stream()
        .map(ActiveMQDestination::getQualifiedName)
        .collect(Collectors.joining(","));
  }
}
