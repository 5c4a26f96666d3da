package io.levee.faults.harness;

import java.util.List;
import java.util.stream.Stream;

/**
 * An option of {@code scripts/campaign}.
 *
 * @param syntax the values as the help shows them; empty for a flag
 * @param pattern matches each valid value
 * @param fallback the value if the option is not given; may be empty
 */
public record Option(String name, String syntax, String pattern, String fallback, String help) {

  public static Option flag(String name, String help) {
    return new Option(name, "", "true|false", "false", help);
  }

  /** A number from 0. */
  public static Option number(String name, int fallback, String help) {
    return new Option(name, "N", "\\d{1,9}", Integer.toString(fallback), help);
  }

  /** A number from 1. */
  public static Option count(String name, int fallback, String help) {
    return new Option(name, "N>0", "[1-9]\\d{0,8}", Integer.toString(fallback), help);
  }

  /** The first value is the default. */
  public static Option choice(String name, String help, Object... values) {
    List<String> labels = Stream.of(values).map(Fault::label).toList();
    return new Option(
        name, String.join("|", labels), String.join("|", labels), labels.get(0), help);
  }

  public static Option text(String name, String syntax, String help) {
    return new Option(name, syntax, ".+", "", help);
  }

  /** Returns this option with another default. */
  public Option withFallback(Object value) {
    return new Option(name, syntax, pattern, Fault.label(value), help);
  }

  @Override
  public String toString() {
    String usual = fallback.isEmpty() || syntax.isEmpty() ? "" : "; default " + fallback;
    return "  %-34s %s%s".formatted(name + " " + syntax, help, usual);
  }
}
