package io.levee.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.Main;
import io.levee.compatibility.Archives;
import io.levee.compatibility.Resources;
import io.levee.system.TestCluster;
import io.levee.testkit.process.Launcher;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;

/** The class path of this build or of the baseline. */
record Release(String name, List<Path> entries) {

  static Release current() {
    List<Path> entries = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      entries.add(Path.of(entry).toAbsolutePath());
    }
    return new Release("this build", entries);
  }

  /** The recorded jars of the baseline, with this build's libraries and broker launcher. */
  static Release baseline(Path scratch) throws IOException, URISyntaxException {
    Path jars = Resources.path("jars/" + Resources.BASELINE);
    List<Path> entries = new ArrayList<>();
    for (Path file : Resources.list("jars/" + Resources.BASELINE)) {
      if (file.toString().endsWith(".jar")) {
        entries.add(file.toAbsolutePath());
      }
    }
    // Copied, because the manifest of a jar could bring this build's classes with it.
    copyPackage(TestCluster.class, scratch);
    copyPackage(Release.class, scratch);
    entries.add(scratch);
    for (Path entry : current().entries()) {
      if (isLibrary(entry)) {
        entries.add(entry);
      }
    }
    assertThat(entries.stream().map(entry -> entry.getFileName().toString()))
        .as(
            "Ratis and RocksDB decide what the baseline sends and stores. If this build has newer ones,"
                + " copy the baseline's in the POM, and put them on this class path.")
        .containsAll(
            Files.readAllLines(jars.resolve("libraries.txt")).stream()
                .filter(library -> library.matches("(ratis|rocksdbjni)-.*"))
                .toList());
    return new Release(Resources.BASELINE, entries);
  }

  private static void copyPackage(Class<?> member, Path target)
      throws IOException, URISyntaxException {
    Path source = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
    String prefix = member.getPackageName().replace('.', '/') + "/";
    for (Map.Entry<String, byte[]> file : Archives.read(source).entrySet()) {
      if (file.getKey().startsWith(prefix)) {
        Path copy = target.resolve(file.getKey());
        Files.createDirectories(copy.getParent());
        Files.write(copy, file.getValue());
      }
    }
  }

  private static boolean isLibrary(Path entry) throws IOException {
    if (!Files.isRegularFile(entry)) {
      return false;
    }
    try (ZipFile jar = new ZipFile(entry.toFile())) {
      return jar.stream().noneMatch(file -> file.getName().startsWith("io/levee/"));
    }
  }

  String classPath() {
    return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /** Runs this release's {@code levee}. Returns its output, and throws unless it exits with 0. */
  String levee(String... arguments) throws IOException {
    List<String> quickStart = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    return Launcher.java(classPath(), quickStart, Main.class).arguments(arguments).run();
  }
}
