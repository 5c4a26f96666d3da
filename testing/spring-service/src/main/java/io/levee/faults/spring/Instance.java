package io.levee.faults.spring;

import io.levee.faults.harness.Run;
import io.levee.faults.system.Directories;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import io.levee.testkit.process.Signals;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The example in a JVM of its own, with its directory and one log for each start. */
final class Instance implements AutoCloseable {

  private final int port = Ports.free();
  private final List<Path> logs = new ArrayList<>();
  private final Example example;
  private final Path home;
  private final List<String> arguments;
  private volatile ChildProcess process;
  private volatile boolean serving;

  Instance(Run run, String name, String url, String... arguments) throws Exception {
    example = run.shared(Example.class, Example::unpack);
    home = Files.createDirectories(run.directory().resolve(name));
    this.arguments =
        Stream.concat(Stream.of("--spring.datasource.url=" + url), Stream.of(arguments)).toList();
  }

  /** The example's {@code levee.directory}. */
  private Path directory() {
    return home.resolve("data/levee");
  }

  /** Returns at once. The first process archives its classes, so that the others start faster. */
  void launch() throws IOException {
    String sharing =
        Files.exists(example.classArchive())
            ? "-XX:SharedArchiveFile="
            : "-XX:ArchiveClassesAtExit=";
    logs.add(home.resolve("start-%02d.log".formatted(logs.size())));
    process =
        Launcher.jdkTool("java")
            .arguments("-Xmx256m", "-Xms256m", "-XX:+ExitOnOutOfMemoryError", "-XX:+UseSerialGC")
            .arguments(
                "-XX:TieredStopAtLevel=1", sharing + example.classArchive(), "-Xlog:cds*=off")
            .arguments("-Djava.io.tmpdir=" + home, "-cp", example.libraries() + "/*")
            .arguments("io.levee.examples.shop.ShopApplication")
            .arguments("--server.address=127.0.0.1", "--server.port=" + port)
            .arguments(arguments)
            .directory(home)
            .outputTo(log())
            .start();
  }

  void awaitStart() throws Exception {
    Await.until(
        this + " to start",
        () -> {
          requireAlive();
          return !grep(log(), "Started ShopApplication").isEmpty();
        });
    serving = true;
  }

  void start() throws Exception {
    launch();
    awaitStart();
  }

  boolean isServing() {
    return serving;
  }

  /** Sends SIGTERM and returns at once. */
  void terminate() throws IOException {
    requireAlive();
    serving = false;
    process.handle().destroy();
  }

  void awaitExit() throws Exception {
    Await.until(this + " to stop", () -> !process.isAlive());
  }

  void stop() throws Exception {
    terminate();
    awaitExit();
  }

  void kill() throws IOException {
    requireAlive();
    serving = false;
    process.kill();
  }

  void suspend() throws IOException, InterruptedException {
    requireAlive();
    serving = false;
    Signals.suspend(List.of(process.handle()));
  }

  void resume() throws IOException {
    Signals.resume(process.handle());
    serving = true;
  }

  /** Keeps the files beside the log, for the analysis of a failed run. */
  void loseDisk() throws IOException {
    Files.move(directory(), home.resolve("lost-%02d".formatted(logs.size() - 1)));
  }

  void copyDirectoryTo(Instance other) throws IOException {
    Files.createDirectories(other.directory().getParent());
    Launcher.of("cp", "-a", directory().toString(), other.directory().toString()).run();
  }

  /** The process must have ended. */
  MessageStore openStore() {
    return LevelDbMessageStore.open(directory().resolve("store"), StoreOptions.DEFAULT);
  }

  /** Returns the status of the response. */
  int order(long id, long product, long quantity) throws IOException {
    return post(
        "/orders", "{\"id\":%s,\"product\":%s,\"quantity\":%s}".formatted(id, product, quantity));
  }

  /** Returns the status of the response. */
  int post(String path, String json) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    try {
      byte[] body = json.getBytes(StandardCharsets.UTF_8);
      request.setRequestProperty("Content-Type", "application/json");
      request.setReadTimeout(180_000);
      request.setDoOutput(true);
      request.setFixedLengthStreamingMode(body.length); // or the JDK repeats a failed request
      request.getOutputStream().write(body);
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }

  void requireAlive() throws IOException {
    if (!process.isAlive()) {
      throw new IOException("%s has exited. See %s".formatted(this, log()));
    }
  }

  private Path log() {
    return logs.getLast();
  }

  /** Returns the log line of each failed attempt so far. */
  List<String> failedAttempts() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path log : logs) {
      lines.addAll(grep(log, " at job "));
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

  @Override
  public String toString() {
    return home.getFileName().toString();
  }

  /** The example's jar, unpacked because class data sharing needs plain jars. */
  private record Example(Path libraries, Path classArchive) implements AutoCloseable {
    private static final Path ROOT = Path.of(System.getProperty("levee.faults.root", ""));

    /** Adds {@link DelayedOrders}, and the libraries for MariaDB, which the example lacks. */
    static Example unpack(Path directory) throws IOException {
      Path libraries = directory.resolve("service");
      Path jar = ROOT.resolve("examples/spring-service/target/levee-example-spring-service.jar");
      Launcher.jdkTool("java")
          .arguments("-Djarmode=tools", "-jar", jar.toString())
          .arguments("extract", "--destination", libraries.toString())
          .run();
      Path target = ROOT.resolve("testing/spring-service/target");
      Files.copy(
          target.resolve("spring-service-campaign.jar"), libraries.resolve("delayed-orders.jar"));
      for (Path library : Directories.children(target.resolve("lib"))) {
        if (library.getFileName().toString().matches("(flyway-mysql|mariadb).*")) {
          Files.copy(library, libraries.resolve(library.getFileName()));
        }
      }
      return new Example(libraries, directory.resolve("classes.jsa"));
    }

    /** The harness deletes the directory. */
    @Override
    public void close() {}
  }
}
