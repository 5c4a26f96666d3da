package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the Helm chart's values from its schema, which refuses all others. */
final class ChartPins {
  private static final String SCHEMA =
      "levee-activemq/src/main/zip-replication/levee/deploy/chart/values.schema.json";

  private ChartPins() {}

  static List<String> values() throws IOException {
    Path checkout = Path.of(System.getProperty("levee.checkout", "../.."));
    List<String> pins = new ArrayList<>();
    value("Values", new ObjectMapper().readTree(checkout.resolve(SCHEMA).toFile()), pins);
    return pins;
  }

  private static void value(String name, JsonNode schema, List<String> pins) {
    JsonNode type = schema.path("type");
    if (type.isTextual()) {
      pins.add(name + ": " + type.asText());
    }
    type.forEach(alternative -> pins.add(name + ": " + alternative.asText()));
    schema.path("enum").forEach(choice -> pins.add(name + " = " + choice.asText()));
    schema
        .path("properties")
        .properties()
        .forEach(child -> value(name + "." + child.getKey(), child.getValue(), pins));
    if (schema.path("additionalProperties").isObject()) {
      value(name + ".*", schema.path("additionalProperties"), pins);
    }
  }
}
