package io.levee.spring.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What differs between the supported databases. */
enum Dialect {
  POSTGRESQL("varchar(%d) collate \"C\"", "text", "bytea"),
  /** Also MariaDB. Names are binary, because its collations ignore case or trailing spaces. */
  MYSQL("varbinary(%d)", "mediumtext character set utf8mb4", "longblob"),
  H2("varchar(%d)", "varchar", "varbinary");

  static final List<String> TABLES = List.of("levee_jobs", "levee_instances", "levee_adopted");

  /** The longest name of a queue, a channel or an application, in UTF-8 bytes. */
  static final int MAX_NAME_BYTES = 1_024;

  private final String name;
  private final String text;
  private final String bytes;

  Dialect(String name, String text, String bytes) {
    this.name = name;
    this.text = text;
    this.bytes = bytes;
  }

  static Dialect of(Connection connection) throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName();
    return switch (product) {
      case "PostgreSQL" -> POSTGRESQL;
      case "MySQL", "MariaDB" -> MYSQL;
      case "H2" -> H2;
      default ->
          throw new IllegalStateException(
              ("Levee keeps jobs in PostgreSQL, MariaDB, MySQL or H2, and this database is %s. Use"
                      + " levee-narayana with it, or set levee.enabled=false.")
                  .formatted(product));
    };
  }

  String currentSchema() {
    return this == MYSQL ? "select database()" : "select current_schema";
  }

  String quote(String identifier) {
    String mark = this == MYSQL ? "`" : "\"";
    return mark + identifier.replace(mark, mark + mark) + mark;
  }

  /** A condition on (due, due, id) in the form that the database turns into an index range. */
  String after() {
    return this == MYSQL ? "(due > ? or due = ? and id > ?)" : "due >= ? and (due, id) > (?, ?)";
  }

  /** Returns a query whose last column is the seconds since the server's start. */
  Optional<String> uptime() {
    return switch (this) {
      case POSTGRESQL ->
          Optional.of("select extract(epoch from clock_timestamp() - pg_postmaster_start_time())");
      case MYSQL -> Optional.of("show global status like 'Uptime'");
      case H2 -> Optional.empty();
    };
  }

  /** Returns the statements that create the tables in the quoted {@code schema}. */
  List<String> ddl(String schema) {
    String id = name.formatted(64);
    String longName = name.formatted(MAX_NAME_BYTES);
    String due = "(application, queue, owner, due, id)";
    String inline =
        ",\n  unique key levee_jobs_key (job_key, application),\n  key levee_jobs_due " + due;
    String engine = this == MYSQL ? " engine = InnoDB" : "";
    List<String> statements = new ArrayList<>();
    statements.add(
        """
        create table if not exists %1$s.levee_jobs (
          id %2$s not null primary key,
          application %3$s not null,
          queue %3$s not null,
          owner %2$s not null,
          due bigint not null,
          priority varchar(6) not null,
          job_key %2$s,
          attempts int not null,
          channel %3$s,
          reason %4$s,
          headers %5$s not null,
          payload %5$s not null%6$s)%7$s\
        """
            .formatted(schema, id, longName, text, bytes, this == MYSQL ? inline : "", engine));
    if (this != MYSQL) {
      statements.add(
          "create unique index if not exists levee_jobs_key on %s.levee_jobs (job_key, application)%s"
              .formatted(schema, this == POSTGRESQL ? " where job_key is not null" : ""));
      // The predicate is always true. It keeps PostgreSQL from scanning this index for an id, which
      // it prefers to the primary key if the table was empty when it was analyzed.
      statements.add(
          "create index if not exists levee_jobs_due on %s.levee_jobs %s%s"
              .formatted(schema, due, this == POSTGRESQL ? " where application is not null" : ""));
    }
    statements.add(
        """
        create table if not exists %1$s.levee_instances (
          owner %2$s not null primary key,
          application %3$s not null,
          holder %2$s not null,
          beat bigint not null,
          queues %4$s not null)%5$s\
        """
            .formatted(schema, id, longName, text, engine));
    statements.add(
        """
        create table if not exists %1$s.levee_adopted (
          id %2$s not null primary key,
          job %2$s,
          adopted_at bigint not null)%3$s\
        """
            .formatted(schema, id, engine));
    return statements;
  }
}
