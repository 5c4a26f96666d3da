package io.levee.faults;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Parses {@code --option VALUE}, {@code --option=VALUE}, flags and operands. It uses no library,
 * because the store campaigns run with the store's jars alone. Bad input causes an {@link
 * IllegalArgumentException} with a message for the user.
 */
public final class CommandLine {

  private final Map<String, List<String>> unread = new LinkedHashMap<>();
  private final List<String> operands = new ArrayList<>();

  /** Every option takes a value, except the {@code flags}. */
  public CommandLine(List<String> words, Set<String> flags) {
    for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      if (word.startsWith("--")) {
        String[] parts = word.split("=", 2);
        boolean separate = parts.length == 1 && !flags.contains(word) && rest.hasNext();
        String value = separate ? rest.next() : parts.length == 1 ? "" : parts[1];
        unread.computeIfAbsent(parts[0], option -> new ArrayList<>()).add(value);
      } else {
        operands.add(word);
      }
    }
  }

  /** Returns the values of an option that can be repeated. */
  public List<String> values(String option) {
    List<String> values = take(option);
    if (values.contains("")) {
      throw new IllegalArgumentException(option + " needs a value");
    }
    return values;
  }

  /** Returns the last value of an option. */
  public Optional<String> value(String option) {
    return values(option).stream().reduce((earlier, later) -> later);
  }

  /** Returns the last value of a numeric option. */
  public Optional<Integer> number(String option, int minimum) {
    return take(option).stream()
        .map(text -> number(option, minimum, text))
        .reduce((earlier, later) -> later);
  }

  static int number(String name, int minimum, String text) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < minimum) {
      throw new IllegalArgumentException(
          "%s needs a number from %d to 999999999, not '%s'".formatted(name, minimum, text));
    }
    return Integer.parseInt(text);
  }

  /** Returns whether a flag is set. */
  public boolean flag(String option) {
    List<String> values = take(option);
    if (!Set.of("", "true", "false").containsAll(values)) {
      throw new IllegalArgumentException(option + " takes no value");
    }
    return !values.isEmpty() && !values.contains("false");
  }

  /** Returns {@code --seed}, or a random seed. */
  public long seed() {
    try {
      return value("--seed").map(Long::parseLong).orElse((long) randomSeed());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("--seed needs a number. " + e.getMessage(), e);
    }
  }

  /** Returns a seed that is short enough to type. */
  public static int randomSeed() {
    return ThreadLocalRandom.current().nextInt(1_000_000_000);
  }

  /** Returns the words that belong to no option. */
  public List<String> operands() {
    return List.copyOf(operands);
  }

  /** Throws if an option has not been read, or if there are too many operands. */
  public void requireNoMore(int maxOperands) {
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException("Unknown option " + unread.keySet().iterator().next());
    }
    if (operands.size() > maxOperands) {
      throw new IllegalArgumentException("Unknown option " + operands.get(maxOperands));
    }
  }

  private List<String> take(String option) {
    return Optional.ofNullable(unread.remove(option)).orElse(List.of());
  }
}
