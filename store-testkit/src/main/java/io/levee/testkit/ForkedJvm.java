package io.levee.testkit;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Another Java process on the class path of this one, to be talked to in lines, and killed.
 *
 * <p>Both of its outputs are read as one, and what was read is kept: when the process does not do
 * what the test waits for, the failure shows all of it, a crash report of the virtual machine
 * included. Used by one thread.
 */
public final class ForkedJvm implements AutoCloseable {

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern MEMORY_OPTION = Pattern.compile("-XX:[+-]Use\\w+GC\\b|-Xmx");

  private final ChildProcess process;
  private final List<String> seen = new ArrayList<>();

  private ForkedJvm(ChildProcess process) {
    this.process = process;
  }

  /** Starts {@code main} with {@code args}. */
  public static ForkedJvm start(Class<?> main, String... args) throws IOException {
    return start(List.of(), main, args);
  }

  /**
   * Starts {@code main} with {@code args} in a JVM that is tuned for a short start-up. {@code
   * jvmArgs} override the tuning; one that selects a garbage collector or limits the heap also
   * turns off the serial collector, which is used otherwise.
   */
  public static ForkedJvm start(List<String> jvmArgs, Class<?> main, String... args)
      throws IOException {
    List<String> options =
        new ArrayList<>(List.of("-ea", "-XX:TieredStopAtLevel=1", "-XX:+ErrorFileToStdout"));
    if (!configuresMemory(jvmArgs)) {
      options.add("-XX:+UseSerialGC");
    }
    if (System.getProperty("levee.index") != null) { // a test run that chose an index keeps to it
      options.add("-Dlevee.index=" + System.getProperty("levee.index"));
    }
    options.addAll(jvmArgs);
    return new ForkedJvm(Launcher.java(options, main).arguments(args).start());
  }

  /** A JVM refuses to start with two collectors, and it also takes options from the environment. */
  private static boolean configuresMemory(List<String> jvmArgs) {
    Stream<String> inherited =
        Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
            .map(System::getenv)
            .filter(Objects::nonNull);
    return Stream.concat(jvmArgs.stream(), inherited).anyMatch(MEMORY_OPTION.asPredicate());
  }

  /** The process id. */
  public long pid() {
    return process.handle().pid();
  }

  /** The next line that begins with {@code prefix}, without it; other lines are passed over. */
  public String awaitLine(String prefix) throws IOException {
    return awaitLine(line -> line.startsWith(prefix), "begins with \"" + prefix + "\"")
        .substring(prefix.length());
  }

  /** The next line that has {@code words} in it; other lines are passed over. */
  public String awaitLineWith(String words) throws IOException {
    return awaitLine(line -> line.contains(words), "has \"" + words + "\" in it");
  }

  private String awaitLine(Predicate<String> wanted, String description) throws IOException {
    for (String line = process.readLine(); line != null; line = process.readLine()) {
      seen.add(line);
      if (wanted.test(line)) {
        return line;
      }
    }
    throw new AssertionError("the process ended without a line that " + description + ": " + all());
  }

  /** Sends one line to the standard input of the process. */
  public void sendLine(String line) throws IOException {
    process.sendLine(line);
  }

  /**
   * Kills the process as {@code kill -9} does, and waits until it is gone. What it had printed can
   * still be read.
   */
  public void kill() {
    process.kill();
  }

  /** Reads on to the end of the output; all lines, the earlier ones included. */
  public List<String> readAll() throws IOException {
    seen.addAll(process.readLines());
    return List.copyOf(seen);
  }

  /** Waits for the process to end; what it ended with. */
  public int exitCode() {
    try {
      if (!process.endsWithin(EXIT_TIMEOUT)) {
        throw new AssertionError("the process does not end: " + all());
      }
      return process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for a process", e);
    }
  }

  /** Kills the process if it still runs. */
  @Override
  public void close() {
    kill();
  }

  private String all() {
    return String.join("\n", seen);
  }
}
