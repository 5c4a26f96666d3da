package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Reads the {@code levee.*} properties that the Spring Boot starter declares. */
final class SpringPins {
  private static final String METADATA = "META-INF/spring-configuration-metadata.json";

  private SpringPins() {}

  static List<String> properties() throws IOException {
    List<String> pins = new ArrayList<>();
    for (URL metadata : Collections.list(ClassLoader.getSystemResources(METADATA))) {
      try (InputStream json = metadata.openStream()) {
        for (JsonNode property : new ObjectMapper().readTree(json).path("properties")) {
          pins.add(property.path("name").asText() + ": " + property.path("type").asText());
        }
      }
    }
    return pins.stream().filter(pin -> pin.startsWith("levee.")).toList();
  }
}
