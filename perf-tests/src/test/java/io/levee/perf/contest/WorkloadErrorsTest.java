package io.levee.perf.contest;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("harnesses")
final class WorkloadErrorsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "lengths": 5000                  | .lengths: expected an object
          "goals": [{"of": "kahadb"}]      | .goals[0]: a goal needs 'name' and 'of'
          "lengths": {"round": 2}          | .lengths.round: unknown key; the keys here are [rounds,
          "goals": [{"toBestOf": "levee"}] | .goals[0].toBestOf: expected a list
          "goals": [{"goalAtLeast": "2x"}] | .goals[0].goalAtLeast: expected a number
          """)
  void namesTheFileAndTheKey(String mistake, String expected, @TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("w.json"), "{\"trials\": [{" + mistake + "}]}");

    assertThatThrownBy(() -> Workload.named(file.toString()))
        .hasMessageStartingWith(file + ", at .trials[0]" + expected);
  }
}
