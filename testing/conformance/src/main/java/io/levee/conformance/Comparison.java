package io.levee.conformance;

import io.levee.conformance.TestOutcome.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A class on both stores. A result is empty when the class was not run on that store yet.
 *
 * @param test the class
 * @param kahaDb what it did on KahaDB
 * @param levee what it did on Levee
 */
record Comparison(ListedClass test, Optional<ClassResult> kahaDb, Optional<ClassResult> levee) {

  /** The class was run on both. */
  boolean isWhole() {
    return kahaDb.isPresent() && levee.isPresent();
  }

  /** No broker of the class ever opened a Levee store: its result says nothing. */
  boolean isVacuous() {
    return levee.isPresent() && levee.get().ended() && levee.get().storesOpened() == 0;
  }

  /** What passes on KahaDB and not on Levee; without a run on KahaDB, all that fails on Levee. */
  List<TestOutcome> worse() {
    if (levee.isEmpty()) {
      return List.of();
    }
    List<TestOutcome> worse = new ArrayList<>(levee.get().failures());
    kahaDb.ifPresent(baseline ->
        baseline.failures().forEach(known -> worse.removeIf(test -> isSame(known, test))));
    worse.addAll(missing());
    return List.copyOf(worse);
  }

  private static boolean isSame(TestOutcome one, TestOutcome other) {
    return one.name().equals(other.name());
  }

  /** A test that passed on KahaDB and was skipped, or did not take place, on Levee. */
  private List<TestOutcome> missing() {
    if (kahaDb.isEmpty() || !levee.get().ended()) {
      return List.of();
    }
    return kahaDb.get().tests().stream()
        .filter(test -> test.kind() == Kind.PASSED)
        .filter(test -> levee.get().tests().stream().noneMatch(here -> isRunHere(test, here)))
        .map(test -> new TestOutcome(Kind.FAILED, test.name(), "did not run on Levee"))
        .toList();
  }

  private static boolean isRunHere(TestOutcome test, TestOutcome here) {
    return here.kind() != Kind.SKIPPED && isSame(test, here);
  }
}
