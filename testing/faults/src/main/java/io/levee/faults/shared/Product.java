package io.levee.faults.shared;

import io.levee.faults.system.Directories;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/**
 * A copy of the build under test, so that its checkout can be rebuilt during a run. The jars are
 * those of the command-line tool, which include KahaDB.
 */
record Product(Path directory) {

  /** Owners share a class archive, because their starts take most of a takeover's CPU time. */
  private static final String ARCHIVE = "classes.jsa";

  private static final String TOOL = "levee-cli.jar";

  static Product copy(Path checkout, Path directory) throws IOException {
    Path target = checkout.resolve("levee-cli/target");
    if (!Files.exists(target.resolve(TOOL))) {
      throw new IOException(target + " has no levee-cli.jar. Build it with mvn package.");
    }
    Directories.copy(target.resolve("lib"), directory);
    Files.copy(target.resolve(TOOL), directory.resolve(TOOL));
    packOwnClasses(directory.resolve("campaign.jar"));
    return new Product(directory);
  }

  /** The JVM archives no classes from directories. */
  private static void packOwnClasses(Path jar) throws IOException {
    Path classes;
    try {
      classes = Path.of(Product.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("Cannot locate the campaign's classes", e);
    }
    if (!Files.isDirectory(classes)) {
      Files.copy(classes, jar);
    } else if (ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(System.out, System.err, "-c0Mf", jar.toString(), "-C", classes.toString(), ".")
        != 0) {
      throw new IOException("Cannot pack " + classes + " into " + jar);
    }
  }

  /** Returns the command of a JVM that starts cheaply, without class path and main class. */
  static List<String> java(String temporaryDirectory) {
    return new ArrayList<>(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-XX:-CreateCoredumpOnCrash",
            "-Xmx256m",
            "-Djava.io.tmpdir=" + temporaryDirectory));
  }

  /** Launches an owner outside a lab, which writes the class archive when it halts. */
  Launcher firstOwner() throws IOException {
    return owner(directory.toString(), "-XX:ArchiveClassesAtExit=");
  }

  /** Launches an owner inside a lab. */
  Launcher owner() throws IOException {
    return owner(Lab.MOUNTS + "/tmp", "-XX:SharedArchiveFile=");
  }

  private Launcher owner(String temporaryDirectory, String archiveOption) throws IOException {
    return Launcher.of()
        .arguments(java(temporaryDirectory))
        .arguments(archiveOption + directory.resolve(ARCHIVE), "-Xlog:cds*=off")
        .arguments("-cp", classPath(), OwnerMain.class.getName());
  }

  /** Launches {@code levee check} outside a lab. */
  Launcher check(Path store) throws IOException {
    return Launcher.of()
        .arguments(java(directory.toString()))
        .arguments("-cp", directory + "/*", "io.levee.cli.Main", "check", store.toString());
  }

  /**
   * Sorted, because the archive is valid only for the same order. Without the tool's own jar, whose
   * logger settings would hide that a broker waits for the lock.
   */
  String classPath() throws IOException {
    return String.join(
        File.pathSeparator,
        Directories.list(directory).stream()
            .map(file -> directory.resolve(file).toString())
            .filter(file -> file.endsWith(".jar") && !file.endsWith(TOOL))
            .toList());
  }
}
