package io.levee.testkit.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds a command and starts it, any number of times. By default, standard error is merged into
 * standard output, which the caller reads from the {@link ChildProcess}.
 */
public final class Launcher {

  private static final Pattern MEMORY_OPTION = Pattern.compile("-XX:[+-]Use\\w+GC\\b|-Xmx");

  private final ProcessBuilder builder;

  private Launcher(List<String> command) {
    builder = new ProcessBuilder(new ArrayList<>(command)).redirectErrorStream(true);
  }

  /** Launches a program. No shell interprets the words. */
  public static Launcher of(String... command) {
    return new Launcher(List.of(command));
  }

  /** Launches a program of the running JDK, such as {@code jstack}. */
  public static Launcher jdkTool(String name) {
    return of(Path.of(System.getProperty("java.home"), "bin", name).toString());
  }

  /** Launches {@code main} on this JVM's class path, unless {@code jvmOptions} has a -cp. */
  public static Launcher java(List<String> jvmOptions, Class<?> main) {
    return java(System.getProperty("java.class.path"), jvmOptions, main);
  }

  /** Launches {@code main} on another class path. */
  public static Launcher java(String classPath, List<String> jvmOptions, Class<?> main) {
    return jdkTool("java")
        .arguments("-cp", classPath)
        .arguments(jvmOptions)
        .arguments(main.getName());
  }

  /**
   * Launches {@code main} with assertions and a short start-up, unless {@code jvmArgs} override
   * that.
   */
  public static Launcher testJvm(List<String> jvmArgs, Class<?> main) {
    List<String> options =
        new ArrayList<>(List.of("-ea", "-XX:TieredStopAtLevel=1", "-XX:+ErrorFileToStdout"));
    if (!configuresMemory(jvmArgs)) {
      options.add("-XX:+UseSerialGC");
    }
    if (System.getProperty("levee.index") != null) { // a test run that chose an index keeps to it
      options.add("-Dlevee.index=" + System.getProperty("levee.index"));
    }
    options.addAll(jvmArgs);
    return java(options, main);
  }

  /** A JVM refuses to start with two collectors, and it also takes options from the environment. */
  private static boolean configuresMemory(List<String> jvmArgs) {
    Stream<String> inherited =
        Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
            .map(System::getenv)
            .filter(Objects::nonNull);
    return Stream.concat(jvmArgs.stream(), inherited).anyMatch(MEMORY_OPTION.asPredicate());
  }

  /** Appends to the command. */
  public Launcher arguments(String... arguments) {
    return arguments(List.of(arguments));
  }

  /** Appends to the command. */
  public Launcher arguments(List<String> arguments) {
    builder.command().addAll(arguments);
    return this;
  }

  /** Runs the command under another one, such as {@code strace} or {@code nsenter}. */
  public Launcher wrapper(List<String> wrapper) {
    builder.command().addAll(0, wrapper);
    return this;
  }

  /** Sets a variable in the inherited environment. */
  public Launcher environment(String name, String value) {
    builder.environment().put(name, value);
    return this;
  }

  /** Sets the working directory. */
  public Launcher directory(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  /** Appends standard error to a file instead of merging it. */
  public Launcher errorsTo(Path log) {
    builder.redirectErrorStream(false).redirectError(Redirect.appendTo(log.toFile()));
    return this;
  }

  /** Replaces a file with the output. */
  public Launcher outputTo(Path file) {
    builder.redirectOutput(file.toFile());
    return this;
  }

  /** Shares this process's standard input, output and error. */
  public Launcher inheritIo() {
    builder.redirectErrorStream(false).inheritIO();
    return this;
  }

  /** Starts the process and returns at once. */
  public ChildProcess start() throws IOException {
    return new ChildProcess(builder.start());
  }

  /**
   * Runs the command without input and returns its stripped output. Ignores interrupts, so that it
   * can clean up after one.
   *
   * @throws IOException with the output, if the exit status is not 0
   */
  public String run() throws IOException {
    try (ChildProcess child = start()) {
      child.closeInput();
      String output = String.join("\n", child.readLines()).strip();
      if (child.join() != 0) {
        throw new IOException(this + " failed: " + output);
      }
      return output;
    }
  }

  @Override
  public String toString() {
    return String.join(" ", builder.command());
  }
}
