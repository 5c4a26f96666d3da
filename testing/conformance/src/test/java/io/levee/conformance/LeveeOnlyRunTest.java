package io.levee.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program on a fresh clone, where only the document has KahaDB's results. */
@Tag("slow")
@Tag("harnesses")
class LeveeOnlyRunTest {

  private static final String FIRST = "JMSConsumerTest";
  private static final String SECOND = "JMSIndividualAckTest";

  @TempDir private Path directory;
  private Path document;

  @BeforeEach
  void writeDocument() throws IOException {
    Report report = new Report(ClassList.load());
    for (String name : List.of(FIRST, SECOND)) {
      report.put(new Row(name, 2, 1, 1, 1, List.of(), List.of("broken"), false));
    }
    document = Files.write(directory.resolve("document.md"), report.lines());
  }

  /** Reports a kept run with these outcomes of the tests that pass and fail on KahaDB. */
  private int report(String name, String commit, String sound, String broken) throws IOException {
    Path results = Files.createTempDirectory(directory, "results");
    Path levee = Files.createDirectory(results.resolve("levee"));
    Files.write(
        levee.resolve(name + ".txt"),
        List.of(sound + "\tsound\t", broken + "\tbroken\t", ClassResult.end(1, 1)));
    Files.writeString(levee.resolve(name + ".commit"), commit);
    return Main.run(
        "--report-only", "--commit=newer", "--results=" + results, "--report=" + document);
  }

  @Test
  void theExitStatusCountsOnlyTestsThatPassOnKahaDb() throws IOException {
    assertThat(report(FIRST, "abc", "PASSED", "FAILED")).isZero();
    assertThat(report(FIRST, "abc", "FAILED", "FAILED")).isEqualTo(1);
    assertThat(report(FIRST, "abc", "SKIPPED", "PASSED")).isEqualTo(1);
    assertThat(Files.readAllLines(document)).contains("- `" + FIRST + "` broken");
  }

  @Test
  void eachRowKeepsTheCommitAtWhichItWasRun() throws IOException {
    report(FIRST, "abc", "PASSED", "FAILED");
    assertThat(Files.readAllLines(document)).contains("- `" + SECOND + "` at `unknown`");

    report(SECOND, "abc", "PASSED", "FAILED");
    assertThat(Files.readAllLines(document)).contains("Levee was run at commit `abc`.");

    report(SECOND, "def-dirty", "PASSED", "FAILED");
    report(FIRST, "123", "PASSED", "FAILED");
    assertThat(Files.readAllLines(document))
        .contains(
            "Levee was run at commit `123`, except for:", "- `" + SECOND + "` at `def-dirty`");
  }
}
