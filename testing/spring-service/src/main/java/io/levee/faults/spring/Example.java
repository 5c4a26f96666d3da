package io.levee.faults.spring;

import io.levee.faults.system.Directories;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The example's jar, unpacked because class data sharing needs plain jars. */
record Example(Path libraries, Path classArchive) implements AutoCloseable {
  private static final Path ROOT = Path.of(System.getProperty("levee.faults.root", ""));

  /** Adds {@link DelayedOrders}, and the libraries for MariaDB, which the example lacks. */
  static Example unpack(Path directory) throws IOException {
    Path libraries = directory.resolve("service");
    Path jar = ROOT.resolve("examples/spring-service/target/levee-example-spring-service.jar");
    Launcher.jdkTool("java")
        .arguments("-Djarmode=tools", "-jar", jar.toString())
        .arguments("extract", "--destination", libraries.toString())
        .run();
    Path target = ROOT.resolve("testing/spring-service/target");
    Files.copy(
        target.resolve("spring-service-campaign.jar"), libraries.resolve("delayed-orders.jar"));
    for (Path library : Directories.children(target.resolve("lib"))) {
      if (library.getFileName().toString().matches("(flyway-mysql|mariadb).*")) {
        Files.copy(library, libraries.resolve(library.getFileName()));
      }
    }
    return new Example(libraries, directory.resolve("classes.jsa"));
  }

  /** The harness deletes the directory. */
  @Override
  public void close() {}
}
