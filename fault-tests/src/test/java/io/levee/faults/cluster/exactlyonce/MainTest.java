package io.levee.faults.cluster.exactlyonce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {

  @ParameterizedTest
  @CsvSource({
    "--topology=ring, --topology",
    "--kills=-1, cannot be negative",
    "--checkout=missing, Build it",
    "--rounds=1, Unknown option"
  })
  void rejectsABadOption(String option, String message) throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);

    assertThat(Main.run(List.of(option), out, out)).isEqualTo(3);
    assertThat(output.toString(UTF_8)).contains(message);
  }
}
