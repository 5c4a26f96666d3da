package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.compatibility.LeveeCommand;
import io.levee.compatibility.fixture.Fixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Observes the path and type of each field in the JSON that the commands write. */
final class JsonPins {
  private static final ObjectMapper JSON = new ObjectMapper();

  private JsonPins() {}

  static List<String> outputs(Path scratch) throws Exception {
    Path store = scratch.resolve("data");
    new Fixture("format-1", "library", "closed").copyTo(store);
    List<String> pins = new ArrayList<>(stats("stats", store));
    pins.addAll(result("xa list", "xa", "list", store));
    return pins;
  }

  static List<String> stats(String source, Path store) throws IOException {
    // These maps list only what is present, which depends on the data and the storage format.
    return result(source, "stats", store).stream()
        .map(pin -> pin.replaceFirst("\\.(disk|deadLettersByOrigin)\\..*: ", ".$1.*: "))
        .toList();
  }

  /** Runs a command with {@code --json}, and returns the fields of its result. */
  static List<String> result(String source, Object... arguments) throws IOException {
    Object[] withJson = Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray();
    return fields(source, LeveeCommand.run(withJson));
  }

  static List<String> fields(String source, String json) throws IOException {
    return leaves(json).entrySet().stream()
        .map(leaf ->
            "%s %s: %s"
                .formatted(
                    source,
                    leaf.getKey().replaceAll("\\[\\d+]", "[]"),
                    leaf.getValue().getNodeType()))
        .toList();
  }

  /** The scalars and empty containers of a document, by paths such as {@code .items[0].name}. */
  static Map<String, JsonNode> leaves(String json) throws IOException {
    Map<String, JsonNode> leaves = new TreeMap<>();
    collect("", JSON.readTree(json), leaves);
    return leaves;
  }

  private static void collect(String path, JsonNode node, Map<String, JsonNode> leaves) {
    if (node.isEmpty()) {
      leaves.put(path, node);
    } else if (node.isArray()) {
      for (int i = 0; i < node.size(); i++) {
        collect(path + "[" + i + "]", node.get(i), leaves);
      }
    } else {
      node.properties()
          .forEach(field -> collect(path + "." + field.getKey(), field.getValue(), leaves));
    }
  }
}
