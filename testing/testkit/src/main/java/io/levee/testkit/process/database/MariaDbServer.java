package io.levee.testkit.process.database;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * MariaDB, with the database {@code levee}. It reads no option file of the machine, and logs to
 * {@code mariadb.log}.
 */
public final class MariaDbServer extends SqlServer {

  /** The reason for a skip, or the error, if {@link #isInstalled} is false. */
  public static final String NEEDS_PACKAGE = "needs Debian's package mariadb-server";

  private static final String SERVER = "/usr/sbin/mariadbd";
  private static final String INSTALLER = "/usr/bin/mariadb-install-db";
  private static final String CLIENT = "/usr/bin/mariadb";
  private static final String DATABASE = "levee";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The package creates this account. */
  private static final String ACCOUNT = "mysql";

  private final List<String> settings = new ArrayList<>();
  private ChildProcess process;

  private MariaDbServer(Path directory) throws IOException {
    super(directory, ACCOUNT);
  }

  /**
   * Creates a server in {@code directory} and starts it.
   *
   * @param settings such as {@code innodb_lock_wait_timeout=5}
   */
  public static MariaDbServer create(Path directory, String... settings) throws IOException {
    if (!isInstalled()) {
      throw new IOException("This run " + NEEDS_PACKAGE);
    }
    MariaDbServer server = new MariaDbServer(directory);
    Path setup =
        Files.write(
            server.directory.resolve("setup.sql"),
            List.of(
                "FLUSH PRIVILEGES;", // the installer starts without the grant tables
                "CREATE DATABASE %s;".formatted(DATABASE),
                "CREATE USER %s;".formatted(account(ADMIN)),
                "GRANT ALL ON *.* TO %s WITH GRANT OPTION;".formatted(account(ADMIN))));
    server.launcher(INSTALLER).arguments("--skip-test-db", "--extra-file=" + setup).run();
    server.configure(settings);
    server.open();
    return server;
  }

  /** Returns whether this machine has the server's programs. */
  public static boolean isInstalled() {
    return Stream.of(SERVER, INSTALLER, CLIENT).map(Path::of).allMatch(Files::isExecutable);
  }

  /** Adds server options, without their dashes. They apply from the next start. */
  public synchronized void configure(String... settings) {
    Stream.of(settings).forEach(setting -> this.settings.add("--" + setting));
  }

  @Override
  public String url(String user) {
    return "jdbc:mariadb://%s:%d/%s?sslMode=disable&user=%s".formatted(HOST, port, DATABASE, user);
  }

  @Override
  public String sql(String statements) throws IOException {
    return Launcher.of(CLIENT, "--no-defaults", "--protocol=tcp", "--host=" + HOST)
        .arguments("--port=" + port, "--user=" + ADMIN, "--database=" + DATABASE)
        .arguments("--batch", "--skip-column-names", "--execute=" + statements)
        .run();
  }

  @Override
  public void createUser(String user, String password) throws IOException {
    sql("GRANT ALL ON %s.* TO %s IDENTIFIED BY '%s'".formatted(DATABASE, account(user), password));
  }

  @Override
  public void changePassword(String user, String password) throws IOException {
    sql("ALTER USER %s IDENTIFIED BY '%s'".formatted(account(user), password));
  }

  private static String account(String user) {
    return "'%s'@'%s'".formatted(user, HOST);
  }

  private Launcher launcher(String program) {
    return Launcher.of(program, "--no-defaults", "--datadir=" + directory.resolve("data"))
        .arguments("--tmpdir=" + directory, "--skip-name-resolve", "--innodb-log-file-size=8M")
        .arguments(Platform.isRoot() ? List.of("--user=" + ACCOUNT) : List.of())
        .directory(directory);
  }

  @Override
  void launch() throws IOException {
    Path log = directory.resolve("mariadb.log");
    process =
        launcher(SERVER)
            // The socket is relative to the data directory, because its path has a length limit.
            .arguments("--bind-address=" + HOST, "--port=" + port, "--socket=mariadb.sock")
            .arguments(settings)
            .errorsTo(log)
            .start();
    long begin = System.nanoTime();
    while (true) {
      try {
        sql("SELECT 1");
        return;
      } catch (IOException notReady) {
        if (endsWithin(Duration.ofMillis(50)) || System.nanoTime() - begin > LIMIT.toNanos()) {
          process.kill();
          throw new IOException("MariaDB did not start. See " + log, notReady);
        }
      }
    }
  }

  @Override
  void terminate(boolean clean) throws IOException {
    if (clean) {
      process.handle().destroy();
      if (!endsWithin(LIMIT)) {
        throw new IOException("MariaDB in %s did not stop within %s".formatted(directory, LIMIT));
      }
    }
    process.kill();
  }

  private boolean endsWithin(Duration limit) throws InterruptedIOException {
    try {
      return process.endsWithin(limit);
    } catch (InterruptedException e) {
      process.kill();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted, so MariaDB in " + directory + " was killed");
    }
  }
}
