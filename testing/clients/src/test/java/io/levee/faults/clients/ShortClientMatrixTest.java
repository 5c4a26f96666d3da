package io.levee.faults.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.model.Store;
import io.levee.faults.clients.oracle.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The short form of {@code scripts/client-matrix}. It has no control, so every finding fails it.
 */
@Tag("slow")
@Tag("harnesses")
class ShortClientMatrixTest {

  @Test
  void stacksCompleteTheirWorkThroughADropAndDeletions(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    long seed = Long.getLong("levee.faults.seed", 1);
    // Without the stacks that also stall on KahaDB for reasons of their own.
    List<Stack> stacks = List.of(Stack.RA_30, Stack.SPRING_XA_NAMED, Stack.STOMP, Stack.MQTT);
    List<Disruption> events = List.of(Disruption.DROP, Disruption.DELETE);
    Settings settings = new Settings(stacks, events, seed, 1, ClassPaths.OWN);

    Outcome outcome = new MatrixRun(settings, Store.LEVEE, false).run(directory, System.out);

    assertThat(outcome.findings()).as("seed %d, logs in %s", seed, directory).isEmpty();
    assertThat(outcome.samples())
        .hasSize(2 * stacks.size() * events.size())
        .allMatch(sample -> sample.messages() > 0);
  }
}
