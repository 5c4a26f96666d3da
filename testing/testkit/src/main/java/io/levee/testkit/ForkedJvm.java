package io.levee.testkit;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A child JVM on this JVM's class path. A test can exchange lines with it, and kill it.
 *
 * <p>Its standard output and error are read as one stream. If it ends before an expected line, the
 * {@link AssertionError} contains all its output, including any JVM crash report. Not thread-safe.
 */
public final class ForkedJvm implements AutoCloseable {

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

  /** The JVM prints this without a line break, so another thread's line can follow it. */
  private static final Pattern DYING_THREADS = Pattern.compile("^(Exception in thread \".*?\" )+");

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
    return new ForkedJvm(Launcher.testJvm(jvmArgs, main).arguments(args).start());
  }

  /** Returns the process id. */
  public long pid() {
    return process.handle().pid();
  }

  /** Skips to the next line that begins with {@code prefix}, and returns the rest of that line. */
  public String awaitLine(String prefix) throws IOException {
    return awaitLine(line -> line.startsWith(prefix), "begins with \"" + prefix + "\"")
        .substring(prefix.length());
  }

  /** Skips to the next line that contains {@code words}, and returns it. */
  public String awaitLineWith(String words) throws IOException {
    return awaitLine(line -> line.contains(words), "has \"" + words + "\" in it");
  }

  private String awaitLine(Predicate<String> wanted, String description) throws IOException {
    for (String line = process.readLine(); line != null; line = process.readLine()) {
      seen.add(line);
      if (wanted.test(line)) {
        return line;
      }
      String rest = DYING_THREADS.matcher(line).replaceFirst("");
      if (wanted.test(rest)) {
        return rest;
      }
    }
    throw new AssertionError("the process ended without a line that " + description + ": " + all());
  }

  /** Sends one line to the standard input of the process. */
  public void sendLine(String line) throws IOException {
    process.sendLine(line);
  }

  /**
   * Kills the process as {@code kill -9} does, and waits for it to exit. Its earlier output can
   * still be read.
   */
  public void kill() {
    process.kill();
  }

  /** Reads to the end of the output, and returns all lines, including those read before. */
  public List<String> readAll() throws IOException {
    seen.addAll(process.readLines());
    return List.copyOf(seen);
  }

  /**
   * Waits for the process to exit and returns its exit code. Throws {@link AssertionError} after 60
   * seconds.
   */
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
