package io.levee.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandLineTest {

  @Test
  void readsBothOptionFormsFlagsAndOperands() {
    String words = "--keep kill=2 --seed -7 --jvm=-Da=b --jvm --add-opens=c --jobs 1 --jobs=3 all";
    CommandLine line = new CommandLine(List.of(words.split(" ", -1)), Set.of("--keep"));

    assertThat(line.flag("--keep")).isTrue();
    assertThat(line.seed()).isEqualTo(-7);
    assertThat(line.values("--jvm")).containsExactly("-Da=b", "--add-opens=c");
    assertThat(line.number("--jobs", 1)).contains(3);
    assertThat(line.value("--index")).isEmpty();
    assertThat(line.operands()).containsExactly("kill=2", "all");
    line.requireNoMore(2);
  }

  @ParameterizedTest
  @CsvSource({
    "--seed 1, Name at least one campaign",
    "kil, Unknown campaign or option: kil",
    "kill=0, kill needs a number from 1",
    "kill --keep, --keep needs a value",
    "kill --seed x, --seed needs a number",
    "kill --rounds 2, Unknown option --rounds",
    "kill=5 --from 5, --from must be below the 5 rounds of kill"
  })
  void faultCampaignRejectsABadCommandLine(String line, String message) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();

    int status =
        Main.run(List.of(line.split(" ", -1)), new PrintStream(output, true, UTF_8), System.err);

    assertThat(status).isEqualTo(3);
    assertThat(output.toString(UTF_8)).contains(message, "Usage:");
  }
}
