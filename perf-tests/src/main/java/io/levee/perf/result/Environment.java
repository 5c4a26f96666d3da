package io.levee.perf.result;

import io.levee.perf.process.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The machine and software of a run.
 *
 * @param facts by name: processor, memory, file system, versions
 */
public record Environment(Map<String, String> facts) {

  static final String UNFINISHED = "unfinished";

  public Environment {
    facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
  }

  /**
   * Describes this machine, this JVM and the file system of {@code directory}, plus given facts.
   */
  public static Environment here(Path directory, Map<String, String> conditions)
      throws IOException {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put(
        "processor",
        Processes.field(Path.of("/proc/cpuinfo"), "model name")
            .orElse(System.getProperty("os.arch")));
    facts.put("cores", Integer.toString(Runtime.getRuntime().availableProcessors()));
    Optional<Long> kibibytes = Processes.number(Path.of("/proc/meminfo"), "MemTotal");
    facts.put("memory", kibibytes.map(total -> (total >> 20) + " GiB").orElse("unknown"));
    facts.put("system", System.getProperty("os.name") + " " + systemVersion());
    facts.put("file system", Files.getFileStore(directory).type());
    facts.put("java", System.getProperty("java.vm.name") + " " + Runtime.version());
    facts.putAll(conditions);
    return new Environment(facts);
  }

  /** Returns it for a run that has more trials to come. */
  public Environment asUnfinished() {
    Map<String, String> more = new LinkedHashMap<>(facts);
    more.put(UNFINISHED, "yes: later trials are missing");
    return new Environment(more);
  }

  /** Returns the system's version without its build suffix. */
  private static String systemVersion() {
    return System.getProperty("os.version").replaceFirst("[^0-9.].*", "");
  }
}
