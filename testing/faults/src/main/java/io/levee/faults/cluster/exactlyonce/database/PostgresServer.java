package io.levee.faults.cluster.exactlyonce.database;

import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A new PostgreSQL instance from Debian's package. */
final class PostgresServer implements DatabaseServer {

  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

  /** PostgreSQL refuses to run as root. The package creates this account. */
  private static final String ACCOUNT = "postgres";

  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private final Path programs = findPrograms();
  private final int port = Ports.free();
  private final Path data;

  /** The server is a daemon, and would outlive a campaign that is interrupted. */
  private final Thread stopAtExit = new Thread(this::stop);

  PostgresServer(Path directory) throws IOException {
    Files.createDirectories(directory);
    if (ROOT) {
      Files.setPosixFilePermissions(
          directory.getParent(), PosixFilePermissions.fromString("rwx--x--x"));
      Launcher.of("chown", ACCOUNT, directory.toString()).run();
    }
    data = directory.resolve("data");
    run("initdb", "--username=levee", "--auth=trust", "--no-locale", "--no-sync");
    Files.write(
        data.resolve("postgresql.conf"),
        List.of(
            "listen_addresses = '127.0.0.1'",
            "port = " + port,
            "unix_socket_directories = ''",
            "max_prepared_transactions = 1000"),
        StandardOpenOption.APPEND);
    start();
    Runtime.getRuntime().addShutdownHook(stopAtExit);
  }

  private void start() throws IOException {
    run("pg_ctl", "start", "--wait", "--log=" + data.resolveSibling("postgresql.log"));
  }

  @Override
  public void crashAndRestart() throws IOException {
    run("pg_ctl", "stop", "--wait", "--mode=immediate");
    start();
  }

  /** Returns the programs of the newest installed version. */
  static Path findPrograms() throws IOException {
    String missing = "PostgreSQL is not in " + VERSIONS + ". Install Debian's package postgresql.";
    if (!Files.isDirectory(VERSIONS)) {
      throw new IOException(missing);
    }
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions
          .filter(version -> Files.isExecutable(version.resolve("bin/initdb")))
          .max(Comparator.comparing(version -> Double.valueOf(version.getFileName().toString())))
          .orElseThrow(() -> new IOException(missing))
          .resolve("bin");
    }
  }

  private void run(String program, String... arguments) throws IOException {
    Launcher.of(programs.resolve(program).toString(), "--pgdata=" + data)
        .arguments(arguments)
        .wrapper(ROOT ? List.of("runuser", "-u", ACCOUNT, "--") : List.of())
        .run();
  }

  @Override
  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=levee";
  }

  @Override
  public String inDoubtQuery() {
    return "SELECT gid FROM pg_prepared_xacts";
  }

  private void stop() {
    try {
      run("pg_ctl", "stop", "--wait", "--mode=fast");
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot stop PostgreSQL in " + data, e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(stopAtExit);
    stop();
  }
}
