package io.levee.perf.peer;

import java.util.List;
import java.util.Locale;

/** Names as workloads have them: those of the constants, in small letters and with dashes. */
final class Named {

  private Named() {}

  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The constant of that name, or a refusal that tells all names. */
  static <E extends Enum<E>> E find(List<E> all, String name, String kind) {
    return all.stream()
        .filter(each -> of(each).equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "unknown %s '%s'; available: %s"
                        .formatted(kind, name, all.stream().map(Named::of).toList())));
  }
}
