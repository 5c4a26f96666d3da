package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the reading commands on a store and on its backup. */
abstract class InspectionCase {

  @TempDir Path root;
  Path store;
  Path backup;
  Path file;

  @BeforeEach
  void name() {
    store = root.resolve("data");
    backup = root.resolve("backup");
    file = root.resolve("file");
  }

  final Levee.Result run(String line, Path directory) {
    Map<String, Object> paths = Map.of("DIR", directory, "FILE", file);
    return Levee.run(Stream.of(line.split(" ")).map(it -> paths.getOrDefault(it, it)).toArray());
  }

  final Levee.Result succeed(String line, Path directory) {
    return run(line, directory).assertDone();
  }

  final JsonNode json(String line, Path directory) throws IOException {
    return succeed(line + " --json", directory).json();
  }

  final void assertRefused(String line, Path directory, String... words) {
    run(line, directory).assertRefused(Exit.FAILED, words);
  }

  final void backUp() {
    Levee.run("backup", store, backup).assertDone();
  }

  /** What the commands show, without what depends on the source. {@code of} is empty if stopped. */
  final List<Object> contents(Path directory, String of) throws IOException {
    List<Object> contents = new ArrayList<>();
    for (String line :
        List.of(
            "stats DIR", "check DIR", "browse DIR orders", "export DIR FILE --in-doubt rollback")) {
      ObjectNode result = (ObjectNode) json(line, directory);
      assertThat(result.at("/snapshot/of").asText()).as(line).isEqualTo(of);
      assertThat(result.has("snapshot")).as(line).isEqualTo(!of.isEmpty());
      if (line.startsWith("export") && !of.isEmpty()) {
        ArrayNode warnings = (ArrayNode) result.get("warnings");
        assertThat(warnings.remove(warnings.size() - 1).asText()).contains("are missing");
      }
      contents.add(
          result.remove(
              List.of(
                  "snapshot", "scope", "directory", "source", "disk", "diskBytes", "keyBytes")));
    }
    for (String line : Files.readAllLines(file)) {
      contents.add(((ObjectNode) new ObjectMapper().readTree(line)).without("exportedAt"));
    }
    Files.delete(file);
    contents.add(json("xa list DIR", directory));
    return contents;
  }
}
