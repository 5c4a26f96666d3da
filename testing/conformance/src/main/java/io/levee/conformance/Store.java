package io.levee.conformance;

import java.util.Locale;

/** On which store a class is run. */
enum Store {
  KAHADB,
  LEVEE;

  /** Names directories. */
  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
