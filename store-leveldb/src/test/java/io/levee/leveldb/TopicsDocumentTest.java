package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each statement about log topics lists exactly the tests that carry its number. */
class TopicsDocumentTest {

  private static final Path FILE = Documents.resource("log-topic-statements.md");
  private static final int STATEMENTS = 129;

  private static final Pattern ROW =
      Pattern.compile("^\\| (\\d+) \\| (.*) \\|(.*)\\|$", Pattern.MULTILINE);

  /** The numbers, and the name of the method behind them. */
  private static final Pattern STATEMENT =
      Pattern.compile(
          "@Statement\\(\\{?([\\d, ]+)\\}?\\)(?:(?!\\bvoid\\b).)*\\bvoid (\\w+)\\(",
          Pattern.DOTALL);

  @Test
  void eachStatementNamesTheTestsThatShowIt() throws IOException {
    String document = Documents.read(FILE);
    Map<Integer, Set<String>> tests = tests();
    String expected = ROW.matcher(document).replaceAll(row -> row(row, tests));

    assertThat(ROW.matcher(document).results().map(row -> Integer.valueOf(row.group(1))))
        .containsExactlyElementsOf(IntStream.rangeClosed(1, STATEMENTS).boxed().toList());
    if (Boolean.getBoolean("levee.docs.update")) {
      Files.writeString(FILE, expected);
    } else {
      assertThat(document).isEqualTo(expected);
    }
  }

  private static String row(MatchResult row, Map<Integer, Set<String>> tests) {
    Set<String> shown = tests.getOrDefault(Integer.valueOf(row.group(1)), Set.of());
    String names = shown.isEmpty() ? "not yet" : String.join(", ", shown);
    return "| %s | %s | %s |".formatted(row.group(1), row.group(2), names);
  }

  private static Map<Integer, Set<String>> tests() {
    Map<Integer, Set<String>> tests = new TreeMap<>();
    for (Path source : Documents.javaSources()) {
      String className = source.getFileName().toString().replace(".java", "");
      for (MatchResult test :
          STATEMENT.matcher(Documents.read(source)).results().collect(Collectors.toList())) {
        Arrays.stream(test.group(1).split(","))
            .map(number -> Integer.valueOf(number.strip()))
            .forEach(
                number ->
                    tests
                        .computeIfAbsent(number, none -> new TreeSet<>())
                        .add("`" + className + "#" + test.group(2) + "`"));
      }
    }
    return tests;
  }
}
