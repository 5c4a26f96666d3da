package io.levee.perf.result;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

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
    facts.put("processor", processor());
    facts.put("cores", Integer.toString(Runtime.getRuntime().availableProcessors()));
    facts.put("memory", memory());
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

  private static String processor() throws IOException {
    String name = fromProc("/proc/cpuinfo", "model name");
    return name.isEmpty() ? System.getProperty("os.arch") : name;
  }

  private static String memory() throws IOException {
    String kilobytes = fromProc("/proc/meminfo", "MemTotal").replace(" kB", "");
    return kilobytes.isEmpty() ? "unknown" : (Long.parseLong(kilobytes) >> 20) + " GiB";
  }

  /** Returns the value in the first line with that prefix; empty if the file does not exist. */
  private static String fromProc(String file, String name) throws IOException {
    if (!Files.isReadable(Path.of(file))) {
      return "";
    }
    try (BufferedReader lines = Files.newBufferedReader(Path.of(file))) {
      return lines
          .lines()
          .filter(line -> line.startsWith(name))
          .map(line -> line.substring(line.indexOf(':') + 1).trim())
          .findFirst()
          .orElse("");
    }
  }
}
