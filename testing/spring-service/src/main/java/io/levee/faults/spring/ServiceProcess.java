package io.levee.faults.spring;

import io.levee.examples.shop.ShopApplication;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The example in a JVM of its own, with one log for each start. */
final class ServiceProcess implements AutoCloseable {

  private final int port = Ports.free();
  private final List<Path> logs = new ArrayList<>();
  private final Path jars;
  private final Path directory;
  private final String url;
  private volatile ChildProcess process;

  ServiceProcess(Path jars, Path directory, String url) {
    this.jars = jars;
    this.directory = directory;
    this.url = url;
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  URI orders() {
    return URI.create("http://127.0.0.1:" + port + "/orders");
  }

  boolean hasPreparedBranches() throws IOException {
    try (InputStream meter =
        orders().resolve("/actuator/metrics/levee.branches.in.doubt").toURL().openStream()) {
      return !new String(meter.readAllBytes(), StandardCharsets.UTF_8).contains("\"value\":0.0");
    }
  }

  Path store() {
    return directory.resolve("levee/store");
  }

  /** The first process archives its classes when it stops, so that the others start faster. */
  void start() throws Exception {
    String sharing = logs.isEmpty() ? "-XX:ArchiveClassesAtExit=" : "-XX:SharedArchiveFile=";
    Path log = directory.resolve("service-%02d.log".formatted(logs.size()));
    logs.add(log);
    List<String> options =
        List.of(
            "-Xmx512m",
            "-Xmn128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            sharing + "classes.jsa",
            "-Xlog:cds=off",
            "-Djava.io.tmpdir=" + directory);
    process =
        Launcher.java(jars + "/*", options, ShopApplication.class)
            .arguments("--server.address=127.0.0.1", "--server.port=" + port)
            .arguments("--spring.datasource.url=" + url, "--levee.directory=" + store().getParent())
            .arguments("--management.endpoints.web.exposure.include=metrics")
            .directory(directory)
            .outputTo(log)
            .start();
    Await.until(
        "the service to start",
        () -> {
          requireAlive();
          return !grep(log, "Started ShopApplication").isEmpty();
        });
  }

  void stop() throws Exception {
    requireAlive();
    process.handle().destroy();
    Await.until("the service to stop", () -> !process.isAlive());
  }

  void kill() throws IOException {
    requireAlive();
    process.kill();
  }

  void setFrozen(boolean frozen) throws IOException {
    Launcher.of("kill", frozen ? "-STOP" : "-CONT", Long.toString(process.handle().pid())).run();
  }

  private void requireAlive() throws IOException {
    if (!process.isAlive()) {
      throw new IOException("The service has exited. See " + logs.get(logs.size() - 1));
    }
  }

  /** Returns the log line of each failed attempt so far. */
  List<String> failedAttempts() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path log : logs) {
      lines.addAll(grep(log, " at message "));
    }
    return lines;
  }

  private static List<String> grep(Path log, String text) throws IOException {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      return lines.filter(line -> line.contains(text)).toList();
    }
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
    }
  }
}
