package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Every guarantee in {@code docs/guarantees.md} has tests in {@code guarantee-tests.md}. */
class GuaranteesDocumentTest {

  private static final String DOCUMENT = Documents.text("guarantees.md");
  private static final String TESTS = Documents.read(Documents.resource("guarantee-tests.md"));
  private static final Pattern ID = Pattern.compile("(?m)^\\| (P\\d+\\w*) \\|");
  private static final Pattern NAMED_TEST = Pattern.compile("\\b([A-Z]\\w*#\\w+)");
  private static final Pattern TEST_METHOD =
      Pattern.compile(
          "@(?:Parameterized|Repeated)?Test\\b(?:(?!\\bvoid\\b).)*\\bvoid (\\w+)\\(",
          Pattern.DOTALL);

  /** From a tag of {@code .ci/full} to the end of the class or method that has it. */
  private static final Pattern FULL_TIER =
      Pattern.compile("(?ms)^( *)@Tag\\(\"(?:engines|harnesses|series)\"\\).*?^\\1}");

  @Test
  void everyTestThatIsNamedIsThere() {
    Set<String> named = matches(NAMED_TEST, DOCUMENT + TESTS);

    assertThat(named)
        .hasSizeGreaterThan(20)
        .isSubsetOf(testsOfAllModules(UnaryOperator.identity()));
  }

  @Test
  void everyPromiseNamesATest() {
    List<String> rows = TESTS.lines().filter(line -> line.startsWith("| P")).toList();

    assertThat(matches(ID, TESTS)).hasSameElementsAs(matches(ID, DOCUMENT));
    assertThat(rows)
        .isNotEmpty()
        .allSatisfy(row -> assertThat(matches(NAMED_TEST, row)).as(row).isNotEmpty());
  }

  @Test
  void everyPromiseHasATestOutsideTheFullTier() {
    Set<String> inCi = testsOfAllModules(source -> FULL_TIER.matcher(source).replaceAll(""));

    assertThat(TESTS.lines().filter(line -> line.startsWith("| P")))
        .allSatisfy(
            row -> assertThat(matches(NAMED_TEST, row)).as(row).containsAnyElementsOf(inCi));
  }

  private static Set<String> testsOfAllModules(UnaryOperator<String> filter) {
    Set<String> tests = new TreeSet<>();
    for (Path source : Documents.javaSources()) {
      String className = source.getFileName().toString().replace(".java", "");
      matches(TEST_METHOD, filter.apply(Documents.read(source)))
          .forEach(method -> tests.add(className + "#" + method));
    }
    return tests;
  }

  private static Set<String> matches(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map((MatchResult found) -> found.group(1))
        .collect(Collectors.toSet());
  }
}
