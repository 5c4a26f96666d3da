package io.levee.perf.process;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A build of the store that child JVMs can run. */
public final class Build {

  private final String classPath;
  private final Path location;
  private String commit;

  private Build(String classPath, Path location) {
    this.classPath = classPath;
    this.location = location;
  }

  /** The build on this JVM's class path. */
  public static Build running() {
    return new Build(System.getProperty("java.class.path"), locationOf(LevelDbMessageStore.class));
  }

  /** A checkout in which levee-cli or perf-tests has been packaged. */
  public static Build ofCheckout(Path checkout) throws IOException {
    for (String module : List.of("levee-cli", "perf-tests")) {
      Path jars = checkout.resolve(module).resolve("target/lib");
      if (Files.isDirectory(jars)) {
        // This build comes last, and supplies the benchmark and the other peers.
        return new Build(
            jars + File.separator + "*" + File.pathSeparator + running().classPath, jars);
      }
    }
    throw new IOException(
        checkout + " is not a built checkout. Run 'mvn -DskipTests package' in it.");
  }

  /** Returns the class path of a child JVM. */
  public String classPath() {
    return classPath;
  }

  /** The commit that is checked out where the build's classes are, as of the first call. */
  public String commit() {
    if (commit == null) {
      commit = describe();
    }
    return commit;
  }

  private String describe() {
    Path absolute = location.toAbsolutePath();
    Path directory = Files.isDirectory(absolute) ? absolute : absolute.getParent();
    try {
      return Launcher.of("git", "-C", directory.toString(), "describe", "--always", "--dirty")
          .run();
    } catch (IOException e) {
      System.err.println("No commit found for " + location + ": " + e.getMessage());
      return "unknown";
    }
  }

  private static Path locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}
