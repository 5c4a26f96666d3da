package io.levee.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Stopwatch;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code levee broker} in a child process, which can be killed and restarted. One thread only.
 */
final class BrokerProcess {

  static final String HOST = "127.0.0.1";

  private static final Pattern READY = Pattern.compile("levee broker ready on tcp://\\S+:(\\d+).*");
  private static final String STANDBY = "levee broker on standby";

  /** By name, because the root package depends on this one. */
  private static final String MAIN_CLASS = "io.levee.cli.Main";

  private static final int START_SECONDS = 300;
  private static final int EXIT_SECONDS = 60;
  private static final int POLL_MILLIS = 10;

  private final Workspace workspace;
  private final String name;
  private final Path directory;
  private final List<String> options;
  private Process process;
  private boolean active;
  private int port;

  /** A broker that is not started yet. It logs to {@code name.log} in the workspace. */
  BrokerProcess(Workspace workspace, String name, Path directory, List<String> options) {
    this.workspace = workspace;
    this.name = name;
    this.directory = directory;
    this.options = options;
  }

  static String address(int port) {
    return "tcp://" + HOST + ":" + port;
  }

  /** Waits until exactly one of {@code brokers} accepts connections, and returns it. */
  static BrokerProcess awaitActive(List<BrokerProcess> brokers)
      throws IOException, InterruptedException {
    Stopwatch watch = new Stopwatch();
    while (watch.seconds() < START_SECONDS) {
      for (BrokerProcess broker : brokers) {
        broker.requireRunning();
        broker.readEvents();
      }
      List<BrokerProcess> active = brokers.stream().filter(broker -> broker.active).toList();
      if (active.size() == 1) {
        return active.get(0);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    throw new IOException(
        "No broker became ready within %d s. See the logs in %s"
            .formatted(START_SECONDS, brokers.get(0).workspace.directory()));
  }

  /** Starts the process without waiting for the broker; port 0 picks a free port. */
  void start(int port) throws IOException {
    active = false;
    process =
        workspace.start(
            new ProcessBuilder(command(port))
                .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile())));
  }

  private List<String> command(int port) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // It lives for seconds: compiling its code twice would cost more than it gains.
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    // A killed JVM does not delete its temporary files.
    command.addAll(List.of("-XX:-UsePerfData", "-Djava.io.tmpdir=" + workspace.directory()));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    // They say which native library to load, and from where.
    System.getProperties().stringPropertyNames().stream()
        .filter(key -> key.matches("levee\\.(index|native\\..*)|library\\.leveldbjni\\..*"))
        .forEach(key -> command.add("-D" + key + "=" + System.getProperty(key)));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
    command.addAll(List.of("broker", "--directory", directory.toString(), "--host", HOST));
    command.addAll(List.of("--port", String.valueOf(port), "--stop-with-stdin"));
    command.addAll(options);
    return command;
  }

  private void readEvents() throws IOException {
    BufferedReader output = process.inputReader(UTF_8);
    while (output.ready()) {
      String line = output.readLine();
      Matcher ready = READY.matcher(line);
      if (ready.matches()) {
        active = true;
        port = Integer.parseInt(ready.group(1));
      } else if (line.startsWith(STANDBY)) {
        active = false;
      }
    }
  }

  String name() {
    return name;
  }

  Path directory() {
    return directory;
  }

  /** The port on which it last accepted connections. */
  int port() {
    return port;
  }

  private Path log() {
    return workspace.directory().resolve(name + ".log");
  }

  void requireRunning() throws IOException {
    if (!process.isAlive()) {
      throw exited();
    }
  }

  private IOException exited() throws IOException {
    List<String> lines = Files.readAllLines(log());
    return new IOException(
        "A broker exited with status %d. %s %s"
            .formatted(
                process.exitValue(),
                log(),
                lines.isEmpty() ? "is empty." : "ends with: " + lines.getLast()));
  }

  /** Ends the process as {@code kill -9} does, and waits until it is gone. */
  void kill() throws IOException, InterruptedException {
    process.destroyForcibly();
    awaitExit();
  }

  void requestStop() throws IOException {
    process.getOutputStream().close();
  }

  void awaitCleanExit() throws IOException, InterruptedException {
    awaitExit();
    if (process.exitValue() != Exit.DONE) {
      throw exited();
    }
  }

  private void awaitExit() throws IOException, InterruptedException {
    if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException(
          "Broker process " + process.pid() + " did not exit within " + EXIT_SECONDS + " s.");
    }
  }
}
