package io.levee.spring.store.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import java.net.URLDecoder;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists and ends prepared branches on an ordinary connection, with each database's own SQL. */
enum XaSql {
  /** Lists the branches of all users and databases of the server. */
  POSTGRESQL("COMMIT PREPARED ", "ROLLBACK PREPARED ") {
    @Override
    void list(Statement sql, Map<BranchId, Prepared> found) throws SQLException {
      String query =
          "select gid, quote_ident(nullif(owner, current_user)),"
              + " nullif(database, current_database()) from pg_prepared_xacts";
      try (ResultSet row = sql.executeQuery(query)) {
        while (row.next()) {
          Matcher gid = POSTGRESQL_GID.matcher(row.getString(1));
          if (gid.matches()) {
            found.put(
                decode(Base64.getDecoder(), gid),
                new Prepared(
                    "'" + gid.group() + "'",
                    Optional.ofNullable(row.getString(2)),
                    Optional.ofNullable(row.getString(3))));
          }
        }
      }
    }

    @Override
    boolean isReplica(Statement sql) throws SQLException {
      return value(sql, "select pg_is_in_recovery()::text").equals("true");
    }

    // A promoted standby has the same system id. An older copy has it too, but lacks commits.
    @Override
    boolean isAt(Location logged, Statement sql) throws SQLException {
      if (logged.system().isEmpty()) { // some hosted servers hide it
        return hasAddress(logged, sql);
      }
      String system = value(sql, "select system_identifier from pg_control_system()");
      String started = value(sql, "select extract(epoch from pg_postmaster_start_time())::text");
      String replayed =
          value(
              sql,
              "select coalesce(extract(epoch from pg_last_xact_replay_timestamp()) * 1000, 0)");
      return logged.system().equals(system)
          && (logged.instance().equals(system + "/" + started)
              || hasAddress(logged, sql)
              || Double.parseDouble(replayed) >= Double.parseDouble(logged.serverMillis()));
    }
  },

  /** Any user lists the branches of the whole server, and can end them. */
  MARIADB("XA COMMIT ", "XA ROLLBACK ") {
    @Override
    void list(Statement sql, Map<BranchId, Prepared> found) throws SQLException {
      try (ResultSet row = sql.executeQuery("XA RECOVER")) {
        while (row.next()) {
          if (row.getLong(1) == LogEntry.FORMAT_ID) {
            BranchId id =
                LogEntry.branchId(
                    LogEntry.FORMAT_ID, row.getBytes(4), row.getInt(2), row.getInt(3));
            found.put(
                id,
                new Prepared(
                    "X'%s',X'%s',%s"
                        .formatted(id.globalId().toHex(), id.qualifier().toHex(), id.formatId())));
          }
        }
      }
    }

    @Override
    boolean isReplica(Statement sql) throws SQLException {
      return !Set.of("0", "OFF").contains(value(sql, "select @@read_only"));
    }

    // An address that lets the driver choose among servers proves nothing.
    @Override
    boolean isAt(Location logged, Statement sql) throws SQLException {
      String instance = value(sql, "select concat(@@hostname, ':', @@port, ':', @@datadir)");
      String uid = "show global variables where variable_name in ('server_uid', 'server_uuid')";
      try (ResultSet row = sql.executeQuery(uid)) {
        instance += row.next() ? ":" + row.getString(2) : "";
      }
      return logged.instance().equals(instance)
          || (logged.address().matches("jdbc:\\w+://[^,]*") && hasAddress(logged, sql));
    }
  },

  H2("COMMIT TRANSACTION ", "ROLLBACK TRANSACTION ") {
    @Override
    void list(Statement sql, Map<BranchId, Prepared> found) throws SQLException {
      try (ResultSet row =
          sql.executeQuery("select transaction_name from information_schema.in_doubt")) {
        while (row.next()) {
          Matcher name = H2_NAME.matcher(row.getString(1));
          if (name.matches()) {
            found.put(
                decode(Base64.getUrlDecoder(), name), new Prepared("\"" + name.group() + "\""));
          }
        }
      }
    }

    // Another user may not see the branches.
    @Override
    boolean isAt(Location logged, Statement sql) throws SQLException {
      Connection connection = sql.getConnection();
      return logged.address().equals(address(connection) + "#" + connection.getCatalog())
          && logged.user().equals(connection.getMetaData().getUserName());
    }
  };

  // How the drivers name a branch of Narayana.
  private static final Pattern POSTGRESQL_GID =
      Pattern.compile(
          LogEntry.FORMAT_ID + "_(?<global>[\\p{Alnum}+/]+=*)_(?<qualifier>[\\p{Alnum}+/]*=*)");
  private static final Pattern H2_NAME =
      Pattern.compile(
          "XID\\|" + LogEntry.FORMAT_ID + "\\|(?<qualifier>[\\w-]*)\\|(?<global>[\\w-]+)");

  /**
   * A listed branch.
   *
   * @param name its name in SQL
   * @param role its owner, if only that role can end it
   * @param otherDatabase its database, if this connection is to another
   */
  record Prepared(String name, Optional<String> role, Optional<String> otherDatabase) {
    Prepared(String name) {
      this(name, Optional.empty(), Optional.empty());
    }
  }

  /** Where a branch was prepared, as the log has it. */
  record Location(
      String user, String address, String system, String instance, String serverMillis) {

    static Optional<Location> parse(String logged) {
      if (!logged.matches("levee-1( ([\\w.*+-]|%\\p{XDigit}{2})*){4} -?\\d+")) {
        return Optional.empty();
      }
      List<String> field =
          Arrays.stream(logged.split(" ")).map(text -> URLDecoder.decode(text, UTF_8)).toList();
      return Optional.of(
          new Location(field.get(1), field.get(2), field.get(3), field.get(4), field.get(5)));
    }
  }

  private final String commit;
  private final String rollback;

  XaSql(String commit, String rollback) {
    this.commit = commit;
    this.rollback = rollback;
  }

  static Optional<XaSql> of(DatabaseMetaData database) throws SQLException {
    return switch (database.getDatabaseProductName()) {
      case "PostgreSQL" -> Optional.of(POSTGRESQL);
      case "MariaDB", "MySQL" -> Optional.of(MARIADB);
      case "H2" -> Optional.of(H2);
      default -> Optional.empty();
    };
  }

  /** Returns the prepared branches of all Narayana nodes. */
  final Map<BranchId, Prepared> list(Statement sql) throws SQLException {
    Map<BranchId, Prepared> found = new LinkedHashMap<>();
    list(sql, found);
    return found;
  }

  abstract void list(Statement sql, Map<BranchId, Prepared> found) throws SQLException;

  /** Returns whether a branch from {@code logged} has ended if this connection does not list it. */
  abstract boolean isAt(Location logged, Statement sql) throws SQLException;

  boolean isReplica(Statement sql) throws SQLException {
    return false;
  }

  final String statement(Prepared branch, boolean committing) {
    return (committing ? commit : rollback) + branch.name();
  }

  final void end(Statement sql, Prepared branch, boolean committing) throws SQLException {
    if (branch.role().isEmpty()) {
      sql.execute(statement(branch, committing));
      return;
    }
    String earlier = value(sql, "select quote_literal(current_setting('role'))");
    sql.execute("SET ROLE " + branch.role().get());
    try {
      sql.execute(statement(branch, committing));
    } finally {
      sql.execute("select set_config('role', " + earlier + ", false)");
    }
  }

  /** Returns the URL without credentials and options, as 1.2 logged it. */
  static String address(Connection connection) throws SQLException {
    return Objects.toString(connection.getMetaData().getURL(), "")
        .replaceAll("(?i)(password|pwd)=[^;&),]*", "")
        .replaceFirst("(?s)[?;].*", "")
        .replaceFirst("(?s)//.*@", "//");
  }

  /** A driver's XA data source adds the default port to the URL. */
  private static boolean hasAddress(Location logged, Statement sql) throws SQLException {
    String defaultPort = ":(5432|3306)\\b";
    return address(sql.getConnection())
        .replaceAll(defaultPort, "")
        .equals(logged.address().replaceAll(defaultPort, ""));
  }

  private static BranchId decode(Base64.Decoder base64, Matcher name) {
    return new BranchId(
        LogEntry.FORMAT_ID,
        Bytes.wrap(base64.decode(name.group("global"))),
        Bytes.wrap(base64.decode(name.group("qualifier"))));
  }

  private static String value(Statement sql, String query) throws SQLException {
    try (ResultSet row = sql.executeQuery(query)) {
      row.next();
      return row.getString(1);
    }
  }

  /**
   * Whether {@code failure} only says that the branch needs no commit: a copy of the service was
   * faster, or on MariaDB it has no writes.
   */
  static boolean meansEnded(SQLException failure) {
    return switch (failure.getSQLState()) {
      case "42704", "55000" -> true; // PostgreSQL: unknown, busy
      case "XAE04", "XA100" -> true; // MariaDB and MySQL: unknown, rolled back
      case "90129" -> true; // H2: unknown
      case null, default -> false;
    };
  }
}
