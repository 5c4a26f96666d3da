package io.levee.testkit.process.database;

import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Platform;
import io.levee.testkit.process.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * A database server with its own files and its own port on loopback, which stays the same across
 * restarts. Names and passwords go into SQL and URLs as they are, so use letters and digits.
 */
public abstract sealed class SqlServer implements AutoCloseable
    permits MariaDbServer, PostgresServer {

  /** The superuser. It has no password. */
  public static final String ADMIN = "levee";

  static final String HOST = "127.0.0.1";

  final Path directory;
  final int port = Ports.free();

  /** The server would outlive a run that is interrupted. */
  private final Thread closeAtExit = new Thread(this::end);

  private boolean running;

  /** As root, gives {@code directory} to {@code account} and lets it enter the parent. */
  SqlServer(Path directory, String account) throws IOException {
    this.directory = Files.createDirectories(directory.toAbsolutePath());
    if (Platform.isRoot()) {
      Path parent = this.directory.getParent();
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(parent);
      if (permissions.add(PosixFilePermission.OTHERS_EXECUTE)) {
        Files.setPosixFilePermissions(parent, permissions);
      }
      Launcher.of("chown", account, this.directory.toString()).run();
    }
  }

  /** Starts the server for the first time. */
  final void open() throws IOException {
    start();
    Runtime.getRuntime().addShutdownHook(closeAtExit);
  }

  /** Returns the port. */
  public final int port() {
    return port;
  }

  /** Returns the JDBC URL for a user without a password. Append more options with {@code &}. */
  public abstract String url(String user);

  /** Returns the JDBC URL for a user of {@link #createUser}. */
  public final String url(String user, String password) {
    return url(user) + "&password=" + password;
  }

  /** Runs statements as {@link #ADMIN}. Returns one line per row, with tabs between the columns. */
  public abstract String sql(String statements) throws IOException;

  /** Creates an ordinary user who needs the password, and can use the tables of {@link #ADMIN}. */
  public abstract void createUser(String user, String password) throws IOException;

  /** Changes a password. Open sessions continue. */
  public abstract void changePassword(String user, String password) throws IOException;

  /** Starts the server unless it is running, and waits until it accepts connections. */
  public final synchronized void start() throws IOException {
    if (!running) {
      launch();
      running = true;
    }
  }

  /** Shuts the server down cleanly, if it is running. This ends its sessions. */
  public final void stop() throws IOException {
    halt(true);
  }

  /** Ends the server without a shutdown, if it is running. The next start recovers from its log. */
  public final void crash() throws IOException {
    halt(false);
  }

  /** Calls {@link #stop} and {@link #start}. */
  public final void restart() throws IOException {
    stop();
    start();
  }

  private synchronized void halt(boolean clean) throws IOException {
    if (running) {
      terminate(clean);
      running = false;
    }
  }

  abstract void launch() throws IOException;

  abstract void terminate(boolean clean) throws IOException;

  private void end() {
    try {
      crash();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot stop the database in " + directory, e);
    }
  }

  /** Ends the server as {@link #crash} does. Its files stay. */
  @Override
  public final void close() {
    Runtime.getRuntime().removeShutdownHook(closeAtExit);
    end();
  }
}
