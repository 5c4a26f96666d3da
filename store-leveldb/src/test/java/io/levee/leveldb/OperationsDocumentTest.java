package io.levee.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Every Levee message that {@code docs/operate/reference/messages.md} quotes is in the product's
 * sources.
 */
class OperationsDocumentTest {

  private static final String DOCUMENT = Documents.text("operate/reference/messages.md");

  /** The joint between two string literals of a message that spans several lines of code. */
  private static final Pattern JOINED = Pattern.compile("\"\\s*\\+\\s*\"");

  /** The parts of a message that are filled in at run time: a value or an error code. */
  private static final Pattern FILLED = Pattern.compile("…|TAKEN_OVER");

  private static final Path ROOT = Documents.path("..").normalize();

  private static final String SOURCES =
      Documents.javaSources().stream()
          .filter(source -> !ROOT.relativize(source).toString().contains("test"))
          .map(source -> JOINED.matcher(Documents.read(source)).replaceAll(""))
          .collect(Collectors.joining("\n"));

  @Test
  void everyQuotedLogMessageIsInTheSources() {
    assertThat(quoted("## Log messages"))
        .hasSizeGreaterThan(10)
        .allMatch(OperationsDocumentTest::isInTheSources);
  }

  @Test
  void everyQuotedStartupErrorIsInTheSources() {
    assertThat(quoted("## Startup errors"))
        .isNotEmpty()
        .allMatch(OperationsDocumentTest::isInTheSources);
  }

  @Test
  void everyQuotedMigrationMessageIsInTheSources() {
    assertThat(quoted("## Migration messages"))
        .isNotEmpty()
        .allMatch(OperationsDocumentTest::isInTheSources);
  }

  /** The first column of the table under {@code heading}, without its backquotes. */
  private static List<String> quoted(String heading) {
    return Documents.table(DOCUMENT, heading).stream()
        .map(row -> row.get(0).replace("`", ""))
        .toList();
  }

  private static boolean isInTheSources(String message) {
    return FILLED.splitAsStream(message).map(String::strip).allMatch(SOURCES::contains);
  }
}
