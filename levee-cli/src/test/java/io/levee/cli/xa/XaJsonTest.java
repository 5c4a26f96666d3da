package io.levee.cli.xa;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.BranchStore;
import io.levee.cli.Levee;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code --json}, standard output is one JSON value and nothing else. */
final class XaJsonTest {

  private static final String ID = BranchStore.branch(1).toString();

  @TempDir private Path directory;

  private static JsonNode json(Object... arguments) throws IOException {
    return new ObjectMapper()
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .readTree(Levee.run(arguments).text());
  }

  @Test
  void showsAndCompletesABranch() throws IOException {
    new BranchStore(directory).prepare("body");

    JsonNode prepared = json("xa", "show", directory, ID, "--json");
    JsonNode committed = json("xa", "commit", directory, "--all", "--yes", "--json");
    JsonNode completed = json("xa", "show", directory, ID, "--json");

    assertThat(prepared.at("/operations/0/kind").asText()).isEqualTo("ENQUEUE");
    assertThat(prepared.at("/operations/0/place").asText()).isEqualTo("queue://orders");
    assertThat(committed.get("outcome").asText()).isEqualTo("committed");
    assertThat(committed.at("/branches/0").asText()).isEqualTo(ID);
    assertThat(completed.at("/branch/state").asText()).isEqualTo("FORCED_COMMIT");
    assertThat(completed.get("operations")).isEmpty();
  }
}
