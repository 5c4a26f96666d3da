package io.levee.spring.patterns;

import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The main database of a {@link Service}.
 *
 * @param longStatement runs until it is cancelled
 */
record Database(String url, String longStatement) {

  /** Returns a view from outside the service, with a new connection for each statement. */
  JdbcTemplate outside() {
    return new JdbcTemplate(new DriverManagerDataSource(url));
  }

  /**
   * MariaDB and MySQL report their uptime in whole seconds. In the first two, the starter cannot
   * tell a job's failure from a restart, and runs the job again.
   */
  Database afterItsFirstSeconds() {
    String uptime = "show global status like 'Uptime'";
    Service.soon()
        .ignoreException(CannotGetJdbcConnectionException.class)
        .until(() -> outside().queryForObject(uptime, (row, n) -> row.getInt(2)) > 3);
    return this;
  }

  Database withTables() {
    JdbcTemplate jdbc = outside();
    jdbc.execute("create table entry (id bigint primary key)");
    jdbc.execute("create table counter (id bigint primary key, version int, amount int)");
    jdbc.execute("create table parcel (id bigint primary key)");
    jdbc.execute(
        "create table parcel_ids (sequence_name varchar(99) primary key, next_val bigint)");
    return this;
  }
}
