package io.levee.faults.system;

import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A private copy of the build under test, and the options of short-lived JVMs on it. */
public final class Build {
  /** What a checkout replaces. The test kit and the brokers' launcher belong to the harness. */
  private static final Pattern PRODUCT =
      Pattern.compile("levee-(?!.*(testkit|brokers|tests)).*\\.jar");

  public static final List<String> OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:-UsePerfData",
          "-XX:-CreateCoredumpOnCrash",
          "-Xlog:cds*=off",
          "-Dorg.jboss.logging.provider=slf4j");

  private final Path directory;
  private final String classPath;
  private final List<String> options;

  private Build(Path directory, String classPath, List<String> options) {
    this.directory = directory;
    this.classPath = classPath;
    this.options = options;
  }

  /**
   * Copies this JVM's class path below {@code scratch}, so that a build during a run does no harm.
   *
   * @param checkout a built checkout whose product jars replace those of this build
   * @param index of the stores that the product creates; empty for the default
   */
  public static Build prepare(Optional<Path> checkout, Optional<String> index, Path scratch)
      throws IOException {
    Path directory = Files.createTempDirectory(scratch, "build-");
    List<Path> entries = new ArrayList<>();
    for (Path entry : ownClassPath()) {
      if (Files.exists(entry) && !(checkout.isPresent() && isProduct(entry))) {
        entries.add(entry);
      }
    }
    if (checkout.isPresent()) {
      entries.addAll(0, productOf(checkout.get()));
    }
    List<String> jars = new ArrayList<>();
    for (Path entry : entries) {
      Path jar =
          directory.resolve(
              jars.size() + "-" + entry.getFileName().toString().replace(".jar", "") + ".jar");
      if (Files.isDirectory(entry)) {
        pack(entry, jar); // class-data sharing works only with jars
      } else {
        Files.copy(entry, jar);
      }
      jars.add(jar.toString());
    }
    List<String> options = new ArrayList<>(OPTIONS);
    options.add("-XX:ErrorFile=" + scratch.resolveSibling("hs_err_%p.log"));
    index.ifPresent(name -> options.add("-Dlevee.index=" + name));
    return new Build(directory, String.join(File.pathSeparator, jars), options);
  }

  private static List<Path> ownClassPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .toList();
  }

  /** Returns the build that this JVM runs, without a copy, for a child of {@link #launcher}. */
  public static Build inherited(Path scratch) {
    return new Build(scratch, System.getProperty("java.class.path"), OPTIONS);
  }

  private static boolean isProduct(Path entry) {
    return PRODUCT.matcher(entry.getFileName().toString()).matches();
  }

  /** Older commits have their modules elsewhere. The first place that has a jar counts. */
  private static Collection<Path> productOf(Path checkout) throws IOException {
    Map<Path, Path> jars = new LinkedHashMap<>();
    for (String place :
        List.of(
            "testing/faults/target/lib",
            "fault-tests/target/lib",
            "levee-cli/target/lib",
            "narayana/target")) {
      Directories.children(checkout.resolve(place)).stream()
          .filter(Build::isProduct)
          .forEach(jar -> jars.putIfAbsent(jar.getFileName(), jar));
    }
    if (jars.isEmpty()) {
      throw new IOException(checkout + " has no jars of Levee. Build it with mvn package.");
    }
    return jars.values();
  }

  private static void pack(Path classes, Path jar) throws IOException {
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.setLevel(0);
      for (Path file : Directories.files(classes)) {
        out.putNextEntry(new JarEntry(file.toString()));
        Files.copy(classes.resolve(file), out);
      }
    }
  }

  /** Returns jars only. */
  public String classPath() {
    return classPath;
  }

  /** Returns a launcher of {@code main} on this build. {@code jvmOptions} override the defaults. */
  public Launcher launcher(List<String> jvmOptions, Class<?> main, String... arguments) {
    return Launcher.java(classPath, with(jvmOptions).options, main).arguments(arguments);
  }

  /** Returns this build with more default options. */
  public Build with(List<String> jvmOptions) {
    return new Build(
        directory, classPath, Stream.concat(options.stream(), jvmOptions.stream()).toList());
  }

  /**
   * Runs {@code main} to its end, and returns this build with an archive of the classes it used.
   */
  public Build trainedOn(Class<?> main, String... arguments) throws IOException {
    Path archive = Files.createTempDirectory(directory, "archive-").resolve("classes.jsa");
    launcher(List.of("-XX:ArchiveClassesAtExit=" + archive), main, arguments).run();
    return with(List.of("-XX:SharedArchiveFile=" + archive));
  }
}
