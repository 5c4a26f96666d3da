package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.compatibility.fixture.Fixture;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.micrometer.ArchiveMeters;
import io.levee.micrometer.ConnectionPoolMeters;
import io.levee.micrometer.FlowControlMeters;
import io.levee.micrometer.PauseMeters;
import io.levee.micrometer.QueueMeters;
import io.levee.micrometer.QuotaMeters;
import io.levee.micrometer.ReplicaMeters;
import io.levee.micrometer.StoreMeters;
import io.levee.micrometer.XaRecoveryMeters;
import io.levee.store.ConnectionPoolStatus;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.XaRecoveryStatus;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Observes the Micrometer meters, the error codes and the Spring properties. */
final class LibraryPins {
  private static final String METADATA = "META-INF/spring-configuration-metadata.json";

  private LibraryPins() {}

  static List<String> meters(Path scratch) {
    List<String> pins = new ArrayList<>();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (MessageStore store = LevelDbMessageStore.open(scratch, Fixture.OPTIONS)) {
      new StoreMeters(store).bindTo(registry);
      store.declare(Destination.queue("orders"));
      try (QueueMeters queues = new QueueMeters(store)) {
        queues.bindTo(registry);
        pins.addAll(meters(registry)); // the close removes them
      }
    }
    new PauseMeters(() -> Optional.of(Set.of("queue://orders")), List.of()).bindTo(registry);
    registry.get("levee.paused.destinations").gauge().value(); // adds the destination's gauge
    new ConnectionPoolMeters("shop", () -> new ConnectionPoolStatus(1, 0, 0, 0, 0))
        .bindTo(registry);
    new ReplicaMeters(Optional::empty, List.of()).bindTo(registry);
    new ArchiveMeters(Optional::empty, List.of()).bindTo(registry);
    new FlowControlMeters(Optional::empty, List.of()).bindTo(registry);
    new QuotaMeters(Map.of("queue://orders", 1L), Map::of, List.of()).bindTo(registry);
    new XaRecoveryMeters(() -> new XaRecoveryStatus(List.of(), 0, List.of())).bindTo(registry);
    pins.addAll(meters(registry));
    return pins;
  }

  private static List<String> meters(SimpleMeterRegistry registry) {
    List<String> pins = new ArrayList<>();
    for (Meter meter : registry.getMeters()) {
      Meter.Id id = meter.getId();
      pins.add(
          id.getName()
              + ": "
              + id.getType()
              + (id.getBaseUnit() == null ? "" : " in " + id.getBaseUnit()));
      id.getTags()
          .forEach(tag -> pins.add(id.getName() + " " + tag.getKey() + "=" + tag.getValue()));
    }
    return pins;
  }

  static List<String> errorCodes() {
    return Stream.of(StoreException.Code.values())
        .map(code -> "StoreException " + code.name() + ": " + code.category().name())
        .toList();
  }

  /** The {@code levee.*} properties that the Spring Boot starter declares. */
  static List<String> springProperties() throws IOException {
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
