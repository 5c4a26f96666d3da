package io.levee.conformance;

import io.levee.conformance.TestOutcome.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * What the document tells of a class that was run on both stores.
 *
 * @param name of the class, without {@code org.apache.activemq.}
 * @param tests how many it has on KahaDB
 * @param kahaDb how many of them pass there
 * @param levee how many pass on Levee
 * @param storesOpened how often a broker of it opened a Levee store
 * @param worse the tests that pass on KahaDB and not on Levee
 * @param failing the tests that fail on KahaDB
 * @param vacuous whether its result says nothing of Levee
 */
record Row(
    String name,
    int tests,
    int kahaDb,
    int levee,
    int storesOpened,
    List<String> worse,
    List<String> failing,
    boolean vacuous) {

  static Row of(Comparison comparison) {
    ClassResult kahaDb = comparison.kahaDb().orElseThrow();
    ClassResult levee = comparison.levee().orElseThrow();
    return new Row(
        comparison.test().name(),
        kahaDb.tests().size(),
        (int) kahaDb.count(Kind.PASSED),
        (int) levee.count(Kind.PASSED),
        levee.storesOpened(),
        names(comparison.worse()),
        names(kahaDb.failures()),
        comparison.isVacuous());
  }

  /**
   * The same class when it was run again on Levee only. Which tests pass on KahaDB is not known by
   * name, and how many is.
   */
  Row withLevee(ClassResult again) {
    int passed = (int) again.count(Kind.PASSED);
    return new Row(
        name,
        tests,
        kahaDb,
        passed,
        again.storesOpened(),
        names(worseIn(again)),
        failing,
        again.ended() && again.storesOpened() == 0);
  }

  /** The tests that pass on KahaDB and not in the run {@code again} on Levee. */
  List<TestOutcome> worseIn(ClassResult again) {
    List<TestOutcome> found = new ArrayList<>(again.failures());
    found.removeIf(test -> failing.contains(test.name()));
    long passedOnBoth =
        again.tests().stream()
            .filter(test -> test.kind() == Kind.PASSED && !failing.contains(test.name()))
            .count();
    long missing = kahaDb - passedOnBoth - found.size();
    if (again.ended() && missing > 0) {
      found.add(new TestOutcome(Kind.FAILED, "(" + missing + " did not run)", "passed on KahaDB"));
    }
    return found;
  }

  private static List<String> names(List<TestOutcome> tests) {
    return tests.stream().map(TestOutcome::name).toList();
  }
}
