package io.levee.testkit.process.database;

import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** PostgreSQL, with the database {@code postgres}. It logs to {@code postgresql.log}. */
public final class PostgresServer extends SqlServer {

  /** The reason for a skip, or the error, if {@link #isInstalled} is false. */
  public static final String NEEDS_PACKAGE = "needs Debian's package postgresql";

  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

  /** PostgreSQL refuses to run as root. The package creates this account. */
  private static final String ACCOUNT = "postgres";

  /** The role of the users who need a password. */
  private static final String APPLICATIONS = "applications";

  private final Path programs;
  private final Path data;

  private PostgresServer(Path programs, Path directory) throws IOException {
    super(directory, ACCOUNT);
    this.programs = programs;
    data = this.directory.resolve("data");
  }

  /**
   * Creates a server in {@code directory} and starts it.
   *
   * @param settings such as {@code max_prepared_transactions=20}, without which it cannot prepare
   */
  public static PostgresServer create(Path directory, String... settings) throws IOException {
    Path programs = programs().orElseThrow(() -> new IOException("This run " + NEEDS_PACKAGE));
    PostgresServer server = new PostgresServer(programs, directory);
    server.run("initdb", "--username=" + ADMIN, "--auth=trust", "--no-locale", "--no-sync");
    Files.write(
        server.data.resolve("pg_hba.conf"),
        List.of(
            "host all +%s %s/32 scram-sha-256".formatted(APPLICATIONS, HOST),
            "host all all %s/32 trust".formatted(HOST)));
    server.configure(
        "listen_addresses='" + HOST + "'", "port=" + server.port, "unix_socket_directories=''");
    server.configure(settings);
    server.open();
    server.sql(
        "CREATE ROLE %1$s; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO %1$s"
            .formatted(APPLICATIONS));
    return server;
  }

  /**
   * Copies this server, which must not be running. The copy replays its log and is promoted, as a
   * standby or a restored backup is, and listens on another port.
   */
  public PostgresServer copy(Path target) throws IOException {
    PostgresServer copy = new PostgresServer(programs, target);
    Launcher.of("cp", "-a", data.toString(), copy.data.toString()).run();
    Files.deleteIfExists(copy.data.resolve("postmaster.pid"));
    Files.createFile(copy.data.resolve("recovery.signal"));
    copy.configure("port=" + copy.port, "restore_command='false'");
    copy.open();
    copy.sql("DO $$ BEGIN WHILE pg_is_in_recovery() LOOP PERFORM pg_sleep(0.05); END LOOP; END $$");
    return copy;
  }

  /** Returns whether this machine has the server's programs. */
  public static boolean isInstalled() {
    return programs().isPresent();
  }

  /** Returns the programs of the newest installed version. */
  private static Optional<Path> programs() {
    try (Stream<Path> all = Files.isDirectory(VERSIONS) ? Files.list(VERSIONS) : Stream.empty()) {
      return all.filter(version -> Files.isExecutable(version.resolve("bin/initdb")))
          .max(Comparator.comparing(version -> Double.valueOf(version.getFileName().toString())))
          .map(version -> version.resolve("bin"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds lines to {@code postgresql.conf}. They apply from the next start. */
  public void configure(String... settings) throws IOException {
    Files.write(data.resolve("postgresql.conf"), List.of(settings), StandardOpenOption.APPEND);
  }

  @Override
  public String url(String user) {
    return "jdbc:postgresql://%s:%d/postgres?user=%s".formatted(HOST, port, user);
  }

  @Override
  public String sql(String statements) throws IOException {
    return Launcher.of(programs.resolve("psql").toString(), "--no-psqlrc", "--quiet")
        .arguments("--host=" + HOST, "--port=" + port, "--username=" + ADMIN, "--dbname=postgres")
        .arguments("--no-align", "--tuples-only", "--field-separator=\t", "--command=" + statements)
        .run();
  }

  @Override
  public void createUser(String user, String password) throws IOException {
    sql("CREATE USER %s PASSWORD '%s' IN ROLE %s".formatted(user, password, APPLICATIONS));
  }

  @Override
  public void changePassword(String user, String password) throws IOException {
    sql("ALTER USER %s PASSWORD '%s'".formatted(user, password));
  }

  @Override
  void launch() throws IOException {
    run("pg_ctl", "start", "--wait", "--log=" + directory.resolve("postgresql.log"));
  }

  @Override
  void terminate(boolean clean) throws IOException {
    run("pg_ctl", "stop", "--wait", clean ? "--mode=fast" : "--mode=immediate");
  }

  private void run(String program, String... arguments) throws IOException {
    Launcher.of(programs.resolve(program).toString(), "--pgdata=" + data)
        .arguments(arguments)
        .directory(directory)
        .wrapper(Platform.isRoot() ? List.of("runuser", "-u", ACCOUNT, "--") : List.of())
        .run();
  }
}
