package io.levee.perf.result;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Where a run took place.
 *
 * @param facts each by its name: processor, memory, file system, versions
 */
public record Environment(Map<String, String> facts) {

  static final String UNFINISHED = "unfinished";

  public Environment {
    facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
  }

  /** This machine and this Java, with stores in {@code directory}, and what else was given. */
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

  /** Without what somebody's build of it is called. */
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

  /** The value of the first line that begins so; empty where the system has no such file. */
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
