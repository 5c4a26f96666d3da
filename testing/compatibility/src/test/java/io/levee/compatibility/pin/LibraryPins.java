package io.levee.compatibility.pin;

import io.levee.compatibility.fixture.Fixture;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.micrometer.ArchiveMeters;
import io.levee.micrometer.FlowControlMeters;
import io.levee.micrometer.QuotaMeters;
import io.levee.micrometer.ReplicaMeters;
import io.levee.micrometer.StoreMeters;
import io.levee.micrometer.XaRecoveryMeters;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.XaRecoveryStatus;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Observes the Micrometer meters and the error codes. */
final class LibraryPins {
  private LibraryPins() {}

  static List<String> meters(Path scratch) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (MessageStore store = LevelDbMessageStore.open(scratch, Fixture.OPTIONS)) {
      new StoreMeters(store).bindTo(registry);
    }
    new ReplicaMeters(Optional::empty, List.of()).bindTo(registry);
    new ArchiveMeters(Optional::empty, List.of()).bindTo(registry);
    new FlowControlMeters(Optional::empty, List.of()).bindTo(registry);
    new QuotaMeters(Map.of("queue://orders", 1L), Map::of, List.of()).bindTo(registry);
    new XaRecoveryMeters(() -> new XaRecoveryStatus(List.of(), 0, List.of())).bindTo(registry);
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
}
