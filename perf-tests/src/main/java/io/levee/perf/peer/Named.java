package io.levee.perf.peer;

import java.util.List;
import java.util.Locale;

/** Converts enum constants to the names in workload files: lower case, with dashes. */
final class Named {

  private Named() {}

  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the constant with that name. The error for an unknown name lists all names. */
  static <E extends Enum<E>> E find(List<E> all, String name, String kind) {
    return all.stream()
        .filter(each -> of(each).equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown %s '%s'; available: %s"
                    .formatted(kind, name, all.stream().map(Named::of).toList())));
  }
}
