package io.levee.faults.shared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The counts of a series, which leave the lab in a file. */
final class Tally {

  private static final String FILE = "tally.txt";

  private final Map<String, Integer> counts = new TreeMap<>();

  static Tally read(Path directory) throws IOException {
    Tally tally = new Tally();
    for (String line : Files.readAllLines(directory.resolve(FILE))) {
      String[] parts = line.split(": ", 2);
      tally.add(parts[0], Integer.parseInt(parts[1]));
    }
    return tally;
  }

  void write(Path directory) throws IOException {
    Files.writeString(directory.resolve(FILE), toString());
  }

  void add(String name, int count) {
    counts.merge(name, count, Integer::sum);
  }

  void add(Finding finding) {
    add(finding.kind().name(), finding.count());
  }

  void addAll(Tally other) {
    other.counts.forEach(this::add);
  }

  boolean isGood() {
    return Stream.of(Finding.Kind.values()).noneMatch(kind -> counts.containsKey(kind.name()));
  }

  @Override
  public String toString() {
    return counts.entrySet().stream()
        .map(entry -> entry.getKey() + ": " + entry.getValue())
        .collect(Collectors.joining("\n"));
  }
}
