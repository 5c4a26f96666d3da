package io.levee.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.conformance.TestOutcome.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("harnesses")
class ReportTest {

  private static final ClassList LIST =
      ClassList.parse(
          List.of("a.B memory cast", "a.C", "a.D", "a.D#testE -- asks for F", "a.G -- asks for H"));

  private static final Row WORSE =
      new Row("a.B", 5, 3, 2, 4, List.of("testOne {x=KahaDB, y=1}"), List.of("2", "3"), false);
  private static final Row VACUOUS = new Row("a.C", 1, 1, 1, 0, List.of(), List.of(), true);

  @TempDir private Path directory;

  private Path written(Row... rows) throws IOException {
    Report report = new Report(LIST);
    for (Row row : rows) {
      report.put(row);
    }
    return Files.write(directory.resolve("document.md"), report.lines());
  }

  @Test
  void whatARunDoesNotRenewStaysAsItWas() throws Exception {
    Path document = written(WORSE, VACUOUS);

    Report again = new Report(LIST);
    again.read(document);
    assertThat(again.lines()).isEqualTo(Files.readAllLines(document));

    again.put(new Row("a.B", 5, 5, 5, 4, List.of(), List.of(), false));
    assertThat(again.lines())
        .contains(
            "2 of 3 listed classes ran on both stores."
                + " Of their 6 tests, 6 pass on KahaDB and 6 on Levee.",
            "| a.B *memory* *cast* | 5 | 5 | 5 | 4 |",
            "| a.C | 1 | 1 | 1 | 0 |",
            "- `a.C`",
            "- `a.D`",
            "- `a.D` testE: asks for F",
            "- `a.G`: asks for H")
        .noneMatch(line -> line.startsWith("- `a.B`"));
  }

  @Test
  void aRunOnLeveeAloneIsComparedWithWhatTheDocumentKnowsOfKahaDb() {
    ListedClass test = LIST.classes().get(0);
    Report report = new Report(LIST);
    Comparison again = new Comparison(test, Optional.empty(), Optional.of(result("2", "four")));
    report.renew(again);
    assertThat(report.lines()).as("unknown on KahaDB").contains("- `a.B`");

    report.put(WORSE);
    report.renew(again);
    assertThat(report.lines())
        .contains(
            "| a.B *memory* *cast* | 5 | 3 | 1 | 7 |", "- `a.B` four", "- `a.B` (1 did not run)")
        .noneMatch(line -> line.contains("testOne"));
  }

  /** One test that passes, and these that fail. */
  private static ClassResult result(String... failing) {
    List<TestOutcome> tests = new ArrayList<>(List.of(new TestOutcome(Kind.PASSED, "one", "")));
    for (String name : failing) {
      tests.add(new TestOutcome(Kind.FAILED, name, ""));
    }
    return new ClassResult(tests, true, 7, 1);
  }

  @Test
  void rowsOfAnotherActiveMqAreNotKept() throws Exception {
    Path document = written(WORSE);
    Files.writeString(
        document, Files.readString(document).replaceFirst("ActiveMQ \\d\\S+,", "ActiveMQ 5.0,"));

    Report newer = new Report(LIST);
    newer.read(document);
    assertThat(newer.lines()).noneMatch(line -> line.startsWith("| a.B"));
  }

  @Test
  void theDocumentIsWhatTheProgramWouldWrite() throws Exception {
    Path document = Path.of("results.md");

    Report report = new Report(ClassList.load());
    report.read(document);
    assertThat(report.lines()).isEqualTo(Files.readAllLines(document));
  }
}
