package io.levee.installed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The versions of ActiveMQ that the tests can install. The module's POM fetches their jars. */
enum ActiveMq {
  /** The one that Levee is compiled with. */
  BUILT,
  FIVE,
  NEWEST;

  /** Returns the zip with replication for this version. */
  Zip fullZip() {
    return this == FIVE ? Zip.BROKER_ACTIVEMQ5 : Zip.BROKER_REPLICATION;
  }

  /** Returns its jars by their paths in an installation. */
  Map<String, Path> jars() throws IOException {
    Path built = Path.of(System.getProperty("levee.installation"));
    Map<String, Path> replacements =
        switch (this) {
          case BUILT -> Map.of();
          case FIVE -> jarsByArtifact(built.resolveSibling("other-activemq/5"));
          case NEWEST -> jarsByArtifact(built.resolveSibling("other-activemq/newest"));
        };
    Map<String, Path> originals = jarsByArtifact(built);
    if (this == FIVE) {
      // The other modules of ActiveMQ 6 and its Spring need jakarta.jms.
      originals
          .keySet()
          .removeIf(
              name -> name.matches("(activemq|spring)-.*") && !replacements.containsKey(name));
    }
    Map<String, Path> jars = new TreeMap<>();
    originals.forEach((artifact, original) -> {
      Path jar = replacements.getOrDefault(artifact, original);
      jars.put(built.relativize(original).resolveSibling(jar.getFileName()).toString(), jar);
    });
    return jars;
  }

  private static Map<String, Path> jarsByArtifact(Path directory) throws IOException {
    Map<String, Path> jars = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
        jars.put(jar.getFileName().toString().replaceFirst("-\\d.*", ""), jar);
      }
    }
    if (jars.isEmpty()) {
      throw new IOException("no jars in " + directory);
    }
    return jars;
  }
}
