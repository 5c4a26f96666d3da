package io.levee.examples.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs compiled examples one after another in a child JVM. Examples use relative paths, so they
 * need a working directory of their own; it is emptied after each one. They share the JVM because
 * starting one for each would take most of the test's time.
 */
final class ExampleRunner implements AutoCloseable {

  private static final String OUTPUT = "stdout.txt";
  private static final String DONE = "example done";
  private static final long TIMEOUT_SECONDS = 60;

  private final Process child;
  private final Path log;

  /** Starts the child JVM, with its working directory and its log in {@code directory}. */
  ExampleRunner(Path directory) throws IOException {
    log = directory.resolve("stderr.txt");
    child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ExampleRunner.class.getName())
            .directory(Files.createDirectory(directory.resolve("work")).toFile())
            .redirectError(log.toFile())
            .start();
  }

  /** Runs a main class from the directory {@code classes} and returns its standard output. */
  String run(Path classes, String mainClass) throws IOException {
    child.outputWriter(UTF_8).write(classes + "\n" + mainClass + "\n");
    child.outputWriter(UTF_8).flush();
    boolean finished =
        CompletableFuture.supplyAsync(() -> child.inputReader(UTF_8).lines().anyMatch(DONE::equals))
            .completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
    if (!finished) {
      close();
      throw new AssertionError("The example threw or timed out:\n" + Files.readString(log));
    }
    return Files.readString(classes.resolve(OUTPUT)).replace(System.lineSeparator(), "\n");
  }

  /** Where the files that an example wrote are kept after its run, and until its next. */
  static Path filesOf(Path classes) {
    return classes.resolve("files");
  }

  /** False after an example has thrown or timed out. */
  boolean isAlive() {
    return child.isAlive();
  }

  @Override
  public void close() {
    child.destroyForcibly().onExit().join();
  }

  /**
   * The child JVM. An example that throws ends it, since the example may have left a store open.
   */
  public static void main(String[] args) {
    PrintStream parent = System.out;
    try (BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String classes = requests.readLine(); classes != null; classes = requests.readLine()) {
        Path kept = Files.createDirectories(filesOf(Path.of(classes)));
        Path work = Path.of("").toAbsolutePath();
        moveFiles(kept, work);
        callMain(Path.of(classes), requests.readLine());
        moveFiles(work, kept);
        parent.println(DONE);
      }
    } catch (IOException | ReflectiveOperationException e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void callMain(Path classes, String mainClass)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
        PrintStream output = new PrintStream(classes.resolve(OUTPUT).toFile(), UTF_8)) {
      System.setOut(output);
      Method main = loader.loadClass(mainClass).getMethod("main", String[].class);
      main.invoke(null, (Object) new String[0]);
    }
  }

  private static void moveFiles(Path source, Path target) throws IOException {
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        Files.move(file, target.resolve(file.getFileName()));
      }
    }
  }
}
