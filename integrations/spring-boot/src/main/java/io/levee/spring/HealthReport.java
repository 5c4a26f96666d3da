package io.levee.spring;

import java.util.LinkedHashMap;
import java.util.Map;

/** A health status with details. Spring Boot 3 and 4 have no common type for it. */
record HealthReport(String status, Map<String, Object> details) {

  static HealthReport up() {
    return new HealthReport("UP", Map.of());
  }

  static HealthReport outOfService(String reason) {
    return new HealthReport("OUT_OF_SERVICE", Map.of("reason", reason));
  }

  static HealthReport down(String reason) {
    return new HealthReport("DOWN", Map.of("reason", reason));
  }

  HealthReport with(String name, Object value) {
    Map<String, Object> more = new LinkedHashMap<>(details);
    more.put(name, value);
    return new HealthReport(status, more);
  }
}
