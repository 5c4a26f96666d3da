package io.levee.load;

import static java.util.stream.Collectors.joining;

import io.levee.system.TestBroker;
import io.levee.testkit.ForkedJvm;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the class paths of the forked brokers, and a class data archive for their libraries. */
final class ClassPaths {

  private static final List<Path> CURRENT =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .map(Path::of)
          .toList();

  /** A broker needs no others, and each jar slows its start. */
  private static final String LIBRARY =
      "(activemq-(broker|client|kahadb-store|openwire-legacy|protobuf)|hawtbuf|jackson-.*"
          + "|jakarta.(annotation|jms)-api|leveldbjni-all|log4j-(api|slf4j2-impl)|rocksdbjni"
          + "|slf4j-api)-[0-9.]+\\.jar";

  /** They come first, because an archive is valid only for a class path with the same prefix. */
  private static final List<Path> LIBRARIES =
      CURRENT.stream().filter(entry -> entry.getFileName().toString().matches(LIBRARY)).toList();

  private ClassPaths() {}

  /**
   * Returns a class path with another build of Levee, or with this one if {@code levee} is empty.
   * Each entry is a jar, a directory of jars or a directory of classes.
   */
  static String with(List<Path> levee) throws IOException, URISyntaxException {
    List<Path> entries = new ArrayList<>(LIBRARIES);
    for (Path entry : levee) {
      entries.add(entry.toRealPath());
      if (Files.isDirectory(entry)) {
        try (Stream<Path> files = Files.list(entry.toRealPath())) {
          files.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(entries::add);
        }
      }
    }
    for (Class<?> type : List.of(ClassPaths.class, TestBroker.class, ForkedJvm.class)) {
      entries.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()));
    }
    if (levee.isEmpty()) {
      CURRENT.stream().filter(ClassPaths::isLevee).forEach(entries::add);
    }
    return join(entries);
  }

  private static boolean isLevee(Path entry) {
    return entry.getFileName().toString().matches("classes|levee-.*(?<!-tests)\\.jar");
  }

  /** Archives the classes that {@code -XX:DumpLoadedClassList} has listed. */
  static void archive(Path classList, Path archive) throws IOException {
    Launcher.jdkTool("java")
        .arguments("-Xshare:dump", "-XX:SharedClassListFile=" + classList)
        .arguments("-XX:SharedArchiveFile=" + archive, "-cp", join(LIBRARIES))
        .run();
  }

  private static String join(List<Path> entries) {
    return entries.stream().distinct().map(Path::toString).collect(joining(File.pathSeparator));
  }
}
