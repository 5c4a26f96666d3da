package io.levee.activemq.migration;

import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A new PostgreSQL server from Debian's package, on loopback and with a password. */
final class Postgres implements AutoCloseable {

  static final String USER = "activemq";
  static final String PASSWORD = "right-secret";

  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path directory;
  private final int port = Ports.free();
  private final Thread stopAtExit = new Thread(this::stop); // the server outlives an aborted run

  Postgres(Path directory) throws IOException {
    this.programs = programs().orElseThrow(() -> new IOException("Install the package postgresql"));
    this.directory = directory;
    Path password = Files.writeString(directory.resolve("password"), PASSWORD);
    if (ROOT) { // PostgreSQL refuses to run as root
      Launcher.of("chown", "-R", "postgres", directory.toString()).run();
    }
    run("initdb", "-U", USER, "--pwfile=" + password, "--auth=md5", "--no-locale", "--no-sync");
    Files.write(
        directory.resolve("data/postgresql.conf"),
        List.of(
            "listen_addresses = '127.0.0.1'",
            "port = " + port,
            "unix_socket_directories = ''",
            "fsync = off"),
        StandardOpenOption.APPEND);
    run("pg_ctl", "start", "--wait", "--log=" + directory.resolve("log"));
    Runtime.getRuntime().addShutdownHook(stopAtExit);
  }

  static Optional<Path> programs() throws IOException {
    try (Stream<Path> versions = Files.exists(VERSIONS) ? Files.list(VERSIONS) : Stream.empty()) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .max(Comparator.naturalOrder());
    }
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
  }

  private void run(String program, String... arguments) throws IOException {
    Launcher.of(programs.resolve(program).toString(), "--pgdata=" + directory.resolve("data"))
        .arguments(arguments)
        .directory(directory)
        .wrapper(ROOT ? List.of("runuser", "-u", "postgres", "--") : List.of())
        .run();
  }

  private void stop() {
    try {
      run("pg_ctl", "stop", "--wait", "--mode=immediate");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(stopAtExit);
    stop();
  }
}
