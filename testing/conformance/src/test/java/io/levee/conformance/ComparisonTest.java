package io.levee.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.conformance.TestOutcome.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ComparisonTest {

  private static final ListedClass TEST = new ListedClass("a.B", false, false, false, Map.of());

  @Test
  void whatFailsOnBothIsNotWorse() {
    ClassResult baseline = result(1, "PASSED one", "FAILED two");

    assertThat(worse(baseline, result(1, "PASSED one", "FAILED two"))).isEmpty();
    assertThat(worse(baseline, result(1, "FAILED one", "PASSED two"))).containsExactly("one");
  }

  @Test
  void whatIsSkippedOrMissingOnLeveeIsWorse() {
    ClassResult baseline = result(1, "PASSED one", "PASSED two");

    assertThat(worse(baseline, result(1, "SKIPPED one"))).containsExactly("one", "two");
  }

  @Test
  void aClassThatDidNotEndOrHasNoTestIsWorse() {
    ClassResult baseline = result(1, "PASSED one");
    ClassResult stopped = new ClassResult(baseline.tests(), false, 0, 0);

    assertThat(worse(baseline, stopped)).containsExactly("(class)");
    assertThat(worse(result(1), result(1))).isEmpty();
    assertThat(worse(baseline, result(1))).contains("(class)");
  }

  @Test
  void whatIsLeftOutSinceARunDoesNotCount() {
    ClassResult result = result(1, "FAILED one {a=B}", "PASSED one {a=C}", "FAILED two [3]");

    assertThat(result.without(Set.of("one {a=B}", "two")).tests())
        .extracting(TestOutcome::name)
        .containsExactly("one {a=C}");
  }

  @Test
  void aClassThatNeverOpenedAStoreIsVacuous() {
    assertThat(compare(result(0, "PASSED one"), result(0, "PASSED one")).isVacuous()).isTrue();
    assertThat(compare(result(0, "PASSED one"), result(1, "PASSED one")).isVacuous()).isFalse();
  }

  private static Comparison compare(ClassResult kahaDb, ClassResult levee) {
    return new Comparison(TEST, Optional.of(kahaDb), Optional.of(levee));
  }

  private static List<String> worse(ClassResult kahaDb, ClassResult levee) {
    return compare(kahaDb, levee).worse().stream().map(TestOutcome::name).toList();
  }

  private static ClassResult result(int stores, String... outcomes) {
    List<TestOutcome> tests =
        Stream.of(outcomes)
            .map(outcome -> outcome.split(" ", 2))
            .map(parts -> new TestOutcome(Kind.valueOf(parts[0]), parts[1], ""))
            .toList();
    return new ClassResult(tests, true, stores, 1);
  }
}
