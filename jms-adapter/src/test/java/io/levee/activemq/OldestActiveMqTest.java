package io.levee.activemq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The adapter runs in brokers that are older than the one it is built with. The same sources are
 * compiled with the libraries of the oldest one; so nothing newer is used, and nothing that it asks
 * for is missing. What comes out is what is shipped.
 */
@Tag("slow")
final class OldestActiveMqTest {

  private static final String MODULE = System.getProperty("basedir", "");
  private static final Path SOURCES = Path.of(MODULE, "src", "main", "java");
  private static final Path CLASSES = Path.of(MODULE, "target", "classes");

  /** The build puts them there. */
  private static final Path LIBRARIES = Path.of(MODULE, "target", "oldest-activemq");

  /** What only newer brokers have, and hand to the adapter. */
  private static final List<String> NEWER =
      List.of(
          "org/apache/activemq/store/MessageRecoveryContext.class",
          "org/apache/activemq/store/MessageRecoveryContext$Builder.class");

  private static final List<String> AS_THE_BUILD =
      List.of(
          "--release",
          "25",
          "-g",
          "-parameters",
          "-proc:none",
          "-nowarn",
          "-XDstringConcat=inline");

  @TempDir private Path directory;

  @Test
  void theCompilerMakesTheSameClassesWithTheOldestActiveMq() throws Exception {
    Path made = Files.createDirectory(directory.resolve("classes"));
    Path newer = directory.resolve("newer");
    for (String name : NEWER) {
      copyFromClassPath(name, newer.resolve(name));
    }

    assertThat(compile(List.of("-cp", classPath(newer), "-d", made.toString()))).isEmpty();
    assertThat(classes(made)).isEqualTo(classes(CLASSES)).isNotEmpty();
    for (String name : classes(made)) {
      assertThat(made.resolve(name)).hasSameBinaryContentAs(CLASSES.resolve(name));
    }
  }

  private static void copyFromClassPath(String name, Path file) throws IOException {
    Files.createDirectories(file.getParent());
    try (InputStream in = OldestActiveMqTest.class.getResourceAsStream("/" + name)) {
      Files.copy(in, file);
    }
  }

  /** That of this process, with the oldest ActiveMQ in the place of its own. */
  private static String classPath(Path newer) throws IOException {
    List<String> entries = new ArrayList<>(List.of(newer.toString()));
    try (Stream<Path> oldest = Files.list(LIBRARIES)) {
      oldest.map(Path::toString).forEach(entries::add);
    }
    Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("activemq-"))
        .forEach(entries::add);
    return String.join(File.pathSeparator, entries);
  }

  /** Answers what the compiler has to say. */
  private static String compile(List<String> places) throws IOException {
    List<String> options = new ArrayList<>(AS_THE_BUILD);
    options.addAll(places);
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
        Stream<Path> sources = Files.walk(SOURCES)) {
      List<Path> java = sources.filter(file -> file.toString().endsWith(".java")).toList();
      compiler
          .getTask(said, files, null, options, null, files.getJavaFileObjectsFromPaths(java))
          .call();
    }
    return said.toString();
  }

  /** Without those that tell of a package alone: the build makes them by itself. */
  private static List<String> classes(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(name -> name.endsWith(".class") && !name.endsWith("package-info.class"))
          .sorted()
          .toList();
    }
  }
}
