package io.levee.faults.cluster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterCommandTest {

  @ParameterizedTest
  @CsvSource({
    "leader-kil, Unknown campaign leader-kil. Use [leader-kill",
    "leader-kill --rounds 0, --rounds needs a number from 1",
    "leader-kill --seed, --seed needs a number from 0",
    "leader-kill --archive, Only the swarm takes --archive",
    "leader-kill --jobs 2, Unknown option --jobs"
  })
  void refusesABadCommandLine(String line, String message) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();

    int status =
        Main.run(
            List.of(("cluster-campaign " + line).split(" ", -1)),
            System.out,
            new PrintStream(errors, true, UTF_8));

    assertThat(status).isEqualTo(3);
    assertThat(errors.toString(UTF_8)).contains(message, "Usage:");
  }

  @Test
  void theScriptDescribesEveryCampaign() throws IOException {
    String script = Files.readString(Path.of("../../scripts/cluster-campaign"));

    assertThat(ClusterCommand.names())
        .allSatisfy(name -> assertThat(script).contains("\n#   " + name + " "));
  }
}
