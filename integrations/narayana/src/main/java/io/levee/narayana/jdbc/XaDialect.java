package io.levee.narayana.jdbc;

import io.levee.narayana.jdbc.ServerSession.Handle;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** The SQL for what JDBC and XA do not offer. */
enum XaDialect {
  POSTGRESQL {
    @Override
    ServerSession inspect(Connection connection, String address) throws SQLException {
      String system = systemIdentifier(connection);
      String query =
          """
          select session_user, extract(epoch from pg_postmaster_start_time())::text,
            floor(extract(epoch from clock_timestamp()) * 1000)::bigint, pg_is_in_recovery(),
            current_setting('default_transaction_read_only')::boolean,
            ceil(extract(epoch from pg_last_xact_replay_timestamp()) * 1000)::bigint,
            current_setting('max_prepared_transactions')::int, pg_backend_pid(),
            (select extract(epoch from backend_start)::text from pg_stat_activity
              where pid = pg_backend_pid()),
            (select setting::bigint from pg_settings
              where name = 'idle_in_transaction_session_timeout'),
            (select setting::bigint from pg_settings where name = 'idle_session_timeout')
          """;
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(query)) {
        row.next();
        boolean standby = row.getBoolean(4);
        String problem = null;
        if (standby) {
          problem = "it is a standby. Promote it, or connect to the primary.";
        } else if (row.getInt(7) == 0) {
          problem =
              "max_prepared_transactions is 0. Set it to max_connections, and restart PostgreSQL.";
        }
        return new ServerSession(
            this,
            new Location(
                row.getString(1), address, system, system + "/" + row.getString(2), row.getLong(3)),
            standby,
            standby || row.getBoolean(5),
            row.getLong(6),
            Optional.ofNullable(problem),
            handle(connection, "getBackendPID", row.getLong(8), row.getString(9)),
            new IdleTimer.Limits(row.getLong(10), row.getLong(11)));
      }
    }

    // Some hosted servers do not allow this function.
    private String systemIdentifier(Connection connection) throws SQLException {
      try (Statement statement = connection.createStatement();
          ResultSet row =
              statement.executeQuery("select system_identifier from pg_control_system()")) {
        row.next();
        return row.getString(1);
      } catch (SQLException e) {
        ignoreIfUnsupported(e);
        return "";
      }
    }

    // The driver hides the branches of other users and databases.
    @Override
    List<PreparedBranch> list(Connection connection, XAResource resource) throws SQLException {
      String query =
          """
          select gid, owner, database, owner = current_user, database = current_database(),
            pg_has_role(session_user, owner, 'member'), session_user from pg_prepared_xacts
          """;
      List<PreparedBranch> branches = new ArrayList<>();
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(query)) {
        while (row.next()) {
          String owner = row.getString(2);
          String obstacle = null;
          if (!row.getBoolean(5)) {
            obstacle =
                "it is prepared in the database %s of that server. Connect to that database."
                    .formatted(row.getString(3));
          } else if (!row.getBoolean(6)) {
            obstacle =
                ("it belongs to the user %1$s. Connect as that user, or run"
                        + " GRANT \"%1$s\" TO \"%2$s\".")
                    .formatted(owner, row.getString(7));
          }
          Optional<String> role = row.getBoolean(4) ? Optional.empty() : Optional.ofNullable(owner);
          Optional<Xid> xid = parseGid(row.getString(1));
          if (xid.isPresent()) {
            branches.add(
                new PreparedBranch(
                    xid.get(), role, Optional.ofNullable(obstacle), !row.getBoolean(5)));
          }
        }
      }
      return branches;
    }

    @Override
    Optional<String> completion(String verb, Xid xid) {
      Base64.Encoder base64 = Base64.getEncoder();
      return Optional.of(
          "%s PREPARED '%s_%s_%s';"
              .formatted(
                  verb,
                  xid.getFormatId(),
                  base64.encodeToString(xid.getGlobalTransactionId()),
                  base64.encodeToString(xid.getBranchQualifier())));
    }

    // A session that waits for a standby is left alone, or its commit could be lost.
    @Override
    boolean terminate(Connection connection, Handle session) throws SQLException {
      String query =
          """
          select pg_terminate_backend(pid) from pg_stat_activity where pid = ?
            and extract(epoch from backend_start)::text = ?
            and wait_event is distinct from 'SyncRep'
          """;
      try (PreparedStatement statement = connection.prepareStatement(query)) {
        statement.setLong(1, session.id());
        statement.setString(2, session.token());
        statement.execute();
      }
      return false;
    }
  },

  /** Any user lists the branches of the whole server, and can complete them. */
  MARIADB {
    // The upper bits of {@code uuid_short} are the server's id and start time.
    private static final String BOOT = "concat(@@hostname, ':', @@port, ':', uuid_short() >> 24)";

    @Override
    ServerSession inspect(Connection connection, String address) throws SQLException {
      String uid = serverUid(connection);
      IdleTimer.Limits idleLimits = idleLimits(connection);
      String query =
          "select current_user(), concat(@@hostname, ':', @@port, ':', @@datadir), @@read_only,"
              + " connection_id(), "
              + BOOT;
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(query)) {
        row.next();
        boolean readOnly = !Set.of("0", "OFF").contains(row.getString(3));
        return new ServerSession(
            this,
            new Location(row.getString(1), address, "", row.getString(2) + uid, 0),
            readOnly,
            readOnly,
            0,
            Optional.empty(),
            handle(connection, "getThreadId", row.getLong(4), row.getString(5)),
            idleLimits);
      }
    }

    // Takes the shorter of the limits for reading and for writing transactions.
    private IdleTimer.Limits idleLimits(Connection connection) throws SQLException {
      String query =
          "show session variables where variable_name = 'wait_timeout'"
              + " or variable_name like 'idle%transaction_timeout'";
      Map<String, Long> millis = new HashMap<>();
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(query)) {
        while (row.next()) {
          if (row.getLong(2) > 0) {
            millis.put(row.getString(1), row.getLong(2) * 1_000);
          }
        }
      }
      long outside = millis.getOrDefault("wait_timeout", 0L);
      long inside = millis.getOrDefault("idle_transaction_timeout", outside);
      return new IdleTimer.Limits(
          Math.min(
              millis.getOrDefault("idle_readonly_transaction_timeout", inside),
              millis.getOrDefault("idle_write_transaction_timeout", inside)),
          outside);
    }

    // Containers of different clusters can share their host name, port and directory.
    private String serverUid(Connection connection) throws SQLException {
      String query = "show global variables where variable_name in ('server_uid', 'server_uuid')";
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(query)) {
        return row.next() ? ":" + row.getString(2) : "";
      }
    }

    @Override
    Optional<String> completion(String verb, Xid xid) {
      return Optional.of(
          "XA %s X'%s',X'%s',%s;"
              .formatted(
                  verb,
                  HexFormat.of().formatHex(xid.getGlobalTransactionId()),
                  HexFormat.of().formatHex(xid.getBranchQualifier()),
                  xid.getFormatId()));
    }

    // The server also calls a table in memory or a temporary one full.
    @Override
    boolean meansFullDisk(Connection connection, SQLException tableFull) throws SQLException {
      String query =
          "select 1 from information_schema.tables where table_schema = database()"
              + " and engine = 'InnoDB' and locate(concat('''', table_name, ''''), ?) > 0";
      try (PreparedStatement find = connection.prepareStatement(query)) {
        find.setString(1, tableFull.getMessage());
        try (ResultSet row = find.executeQuery()) {
          return row.next();
        }
      }
    }

    @Override
    boolean hasMoved(Connection connection, ServerSession session) throws SQLException {
      if (!session.mayMove()) {
        return false;
      }
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery("select connection_id(), " + BOOT)) {
        row.next();
        Handle known = session.handle().orElseThrow();
        return known.id() != row.getLong(1) || !known.token().equals(row.getString(2));
      }
    }

    @Override
    boolean terminate(Connection connection, Handle session) throws SQLException {
      String query = "select id from information_schema.processlist where id = ? and ? = " + BOOT;
      try (PreparedStatement find = connection.prepareStatement(query);
          Statement kill = connection.createStatement()) {
        find.setLong(1, session.id());
        find.setString(2, session.token());
        try (ResultSet row = find.executeQuery()) {
          if (!row.next()) {
            return false;
          }
          kill.execute("kill connection " + session.id());
          return true;
        }
      }
    }
  },

  OTHER;

  private static final System.Logger log = System.getLogger(XaDialect.class.getName());

  /** How PostgreSQL's driver writes an XID. */
  private static final Pattern GID = Pattern.compile("(-?\\d{1,9})_([\\w+/=]+)_([\\w+/=]*)");

  /** Recognizes the server. One that only imitates a known product is treated as any other. */
  static ServerSession inspect(Connection connection) throws SQLException {
    DatabaseMetaData server = connection.getMetaData();
    String address = Location.addressOf(Objects.toString(server.getURL(), ""));
    XaDialect dialect =
        switch (Objects.toString(server.getDatabaseProductName(), "")) {
          case "PostgreSQL" -> POSTGRESQL;
          case "MariaDB", "MySQL" -> MARIADB;
          default -> OTHER;
        };
    try {
      return dialect.inspect(connection, address);
    } catch (SQLException e) {
      ignoreIfUnsupported(e);
      return OTHER.inspect(connection, address);
    }
  }

  ServerSession inspect(Connection connection, String address) throws SQLException {
    String user = Objects.toString(connection.getMetaData().getUserName(), "");
    String catalog =
        Objects.toString(connection.getCatalog(), ""); // some URLs have it as an option
    Location location = new Location(user, address + "#" + catalog, "", "", 0);
    return new ServerSession(
        this, location, false, false, 0, Optional.empty(), Optional.empty(), IdleTimer.Limits.NONE);
  }

  List<PreparedBranch> list(Connection connection, XAResource resource)
      throws SQLException, XAException {
    return Arrays.stream(SecondPhase.recover(resource))
        .filter(Objects::nonNull)
        .map(xid -> new PreparedBranch(xid, Optional.empty(), Optional.empty(), false))
        .toList();
  }

  Optional<String> completion(String verb, Xid xid) {
    return Optional.empty();
  }

  boolean meansFullDisk(Connection connection, SQLException tableFull) throws SQLException {
    return false;
  }

  /** Returns whether the driver has replaced {@code session} with another. */
  boolean hasMoved(Connection connection, ServerSession session) throws SQLException {
    return false;
  }

  /**
   * Runs {@code call} in the role that {@link #list} has named, if any. In PostgreSQL only the
   * owner and a superuser may complete a branch; membership is not enough.
   */
  static void withRole(Connection connection, Optional<String> role, SecondPhase.Call call)
      throws SQLException, XAException {
    String earlier = role.isEmpty() ? null : swapRole(connection, role.get());
    try {
      call.run();
    } finally {
      if (earlier != null) {
        swapRole(connection, earlier);
      }
    }
  }

  private static String swapRole(Connection connection, String role) throws SQLException {
    try (PreparedStatement swap =
        connection.prepareStatement(
            "select current_setting('role'), set_config('role', ?, false)")) {
      swap.setString(1, role);
      try (ResultSet row = swap.executeQuery()) {
        row.next();
        return row.getString(1);
      }
    }
  }

  /**
   * Ends another session of this user, if it still exists. Returns whether a later call must
   * confirm that it is gone.
   */
  boolean terminate(Connection connection, Handle session) throws SQLException {
    return false;
  }

  /** Rethrows {@code failure} unless the server lacks or forbids a function. */
  private static void ignoreIfUnsupported(SQLException failure) throws SQLException {
    String state = Objects.toString(failure.getSQLState(), "");
    if (!state.startsWith("42") && !state.startsWith("0A")) {
      throw failure;
    }
    log.log(Level.DEBUG, "The database does not answer a query about itself", failure);
  }

  /** The driver and the server know a session by different ids if a proxy is in between. */
  private static Optional<Handle> handle(
      Connection connection, String driverMethod, long id, String token) {
    boolean direct = false;
    try {
      Object known = connection.getClass().getMethod(driverMethod).invoke(connection);
      direct = known instanceof Number number && number.longValue() == id;
    } catch (ReflectiveOperationException e) {
      log.log(Level.DEBUG, "The driver does not tell the id of its session", e);
    }
    return token == null ? Optional.empty() : Optional.of(new Handle(id, token, direct));
  }

  private static Optional<Xid> parseGid(String gid) {
    Matcher parts = GID.matcher(gid);
    try {
      Base64.Decoder base64 = Base64.getDecoder();
      return parts.matches()
          ? Optional.of(
              new ListedXid(
                  Integer.parseInt(parts.group(1)),
                  base64.decode(parts.group(2)),
                  base64.decode(parts.group(3))))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      log.log(Level.DEBUG, "A prepared transaction of another program is not an XA branch", e);
      return Optional.empty();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record ListedXid(
      int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}
}
