package io.levee.faults.spring;

import java.time.Duration;
import java.util.Collection;

/** Prints each finding when it is made. */
final class Findings {

  private boolean empty = true;

  void add(String finding) {
    System.out.println("FINDING " + finding);
    empty = false;
  }

  void expectNone(String finding, Collection<?> cases) {
    if (!cases.isEmpty()) {
      add("%d %s, such as %s".formatted(cases.size(), finding, cases.iterator().next()));
    }
  }

  void expectWithinAMinute(String work, Duration took) {
    if (took.compareTo(Duration.ofMinutes(1)) > 0) {
      add("%s took %d s".formatted(work, took.toSeconds()));
    }
  }

  boolean isEmpty() {
    return empty;
  }
}
