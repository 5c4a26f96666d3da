package io.levee.spring.store;

import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreMetrics;
import io.levee.store.StoreStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;

/** Reports whether jobs can be enqueued and processed, from memory and without the database. */
record JobsHealthCheck(
    Supplier<MessageStore> store, JobStore jobs, ObjectProvider<ListenerContainer> listeners) {

  record Report(String status, Map<String, Object> details) {}

  Report report() {
    StoreMetrics metrics;
    try {
      metrics = store.get().metrics();
    } catch (StoreException e) {
      return new Report("DOWN", Map.of("reason", e.getMessage()));
    }
    StoreStatus status = metrics.status();
    List<String> problems = new ArrayList<>();
    if (!status.failure().isEmpty()) {
      problems.add(status.failure());
    }
    listeners.ifAvailable(container -> problems.addAll(container.failures()));
    jobs.problem().ifPresent(problems::add);

    Map<String, Object> details = new LinkedHashMap<>();
    jobs.owner().ifPresent(owner -> details.put("owner", owner));
    details.put("diskBytes", status.diskBytes());
    details.put("usableDiskBytes", status.usableDiskBytes());
    details.put("reserveBytes", status.reserveBytes());
    if (!problems.isEmpty()) {
      details.put("reason", String.join("; ", problems));
      return new Report("DOWN", details);
    }
    if (status.usableDiskBytes() <= status.reserveBytes()) {
      details.put("reason", "Free disk space is down to levee.disk-reserve, so enqueuing fails.");
      return new Report("OUT_OF_SERVICE", details);
    }
    return new Report("UP", details);
  }
}
