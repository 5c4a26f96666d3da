package io.levee.perf.contest;

import com.fasterxml.jackson.core.type.TypeReference;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Named groups of workloads. */
public final class Suites {

  private Suites() {}

  /** Returns the workload names of each suite, by suite name. */
  public static Map<String, List<String>> all() throws IOException {
    try (InputStream file = Suites.class.getResourceAsStream("/workloads/suites.json")) {
      Map<String, List<String>> suites =
          Workload.JSON.readValue(
              file, new TypeReference<LinkedHashMap<String, List<String>>>() {});
      suites.put("all", Workload.names());
      return suites;
    }
  }

  /** Replaces each suite's name with its workloads, and removes duplicates. */
  public static List<String> expand(List<String> names) throws IOException {
    Map<String, List<String>> suites = all();
    return names.stream()
        .flatMap(name -> suites.getOrDefault(name, List.of(name)).stream())
        .distinct()
        .toList();
  }
}
