package io.levee.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A few seeds of {@code scripts/swarm}, without and with an archive. {@code -Dlevee.faults.seed}
 * varies them.
 */
@Tag("slow")
@Tag("harnesses")
class ShortSwarmTest {

  @Test
  void agedStoresSurviveCombinedFaults() throws IOException, InterruptedException {
    // The first rounds of this seed have every fault, both indexes, a broker and a slow drain.
    String seed = System.getProperty("levee.faults.seed", "13");
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(output, true, UTF_8);
    int status =
        Main.run(
            List.of(
                "--seed",
                seed,
                "--jobs",
                "1",
                "--keep",
                "target/bad-rounds",
                "swarm=8",
                "archive-swarm=2"),
            out,
            out);
    String summary = output.toString(UTF_8);
    System.out.print(summary);
    assertThat(status).as("%s", summary).isEqualTo(Main.GOOD);
    assertThat(summary).contains("swarm: 8 rounds, 0 bad", "all_signs=", " damage=");
    assertThat(summary).contains("archive-swarm: 2 rounds, 0 bad", "newest-exact=");
  }
}
