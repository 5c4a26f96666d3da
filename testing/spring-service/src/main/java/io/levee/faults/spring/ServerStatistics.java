package io.levee.faults.spring;

import io.levee.faults.harness.Run;
import io.levee.testkit.process.database.SqlServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the server itself records of the service's statements. */
final class ServerStatistics {

  /** Reads are blocks in PostgreSQL, and rows in MariaDB. */
  record Load(long statements, long reads) {
    Load minus(Load earlier) {
      return new Load(statements - earlier.statements, reads - earlier.reads);
    }
  }

  /** A statement that reads this many rows is a scan. It is several times the starter's batch. */
  private static final int SCAN_ROWS = 5_000;

  /** How the plans of both servers state the rows that a step has read. */
  private static final Pattern ROWS_READ =
      Pattern.compile("(?:actual rows=|Rows Removed by [\\w ]+: |Rows_examined: )(\\d+)");

  private static final Pattern ID_LIST = Pattern.compile("id in \\([^)]*");
  private static final Pattern LONG_LIST = Pattern.compile("[^(){}\\n]{500,}");

  private static final String NO_AUTOVACUUM =
      "alter table levee_jobs set (autovacuum_enabled = false)";

  private final boolean postgres;
  private final SqlServer server;
  private final Path directory;

  ServerStatistics(Database database) throws IOException {
    postgres = database.postgres;
    server = database.server;
    directory = database.directory;
    if (postgres) {
      server.sql("create schema statistics; create extension pg_stat_statements schema statistics");
    }
  }

  /** Returns a server that records the statistics. */
  static Database database(Run run) throws IOException {
    String[] settings =
        Database.isPostgres(run.options())
            ? new String[] {
              "shared_preload_libraries='pg_stat_statements,auto_explain'",
              "auto_explain.log_analyze=on",
              "auto_explain.log_timing=off"
            }
            : new String[] {
              "userstat=1",
              "slow_query_log=1",
              "slow_query_log_file=plans.log",
              "log_slow_verbosity=explain",
              "long_query_time=0",
              "min_examined_row_limit=" + SCAN_ROWS
            };
    return new Database(run, settings);
  }

  /** Returns the totals since the server's start. */
  Load load() throws IOException {
    String query =
        postgres
            ? "select sum(calls), sum(shared_blks_hit + shared_blks_read)"
                + " from statistics.pg_stat_statements where userid = '%s'::regrole"
            : "select select_commands + update_commands + other_commands, rows_read"
                + " from information_schema.user_statistics where user = '%s'";
    String[] totals = server.sql(query.formatted(Database.USER)).split("\t", -1);
    return new Load(Long.parseLong(totals[0]), Long.parseLong(totals[1]));
  }

  String unit() {
    return postgres ? "blocks" : "rows";
  }

  /** Gives the planner the table's present statistics. If {@code stale}, they stay so. */
  void analyze(boolean stale) throws IOException {
    server.sql(postgres ? "analyze levee_jobs" : "analyze table levee_jobs");
    if (stale) { // MariaDB never updates persistent statistics by itself
      server.sql(postgres ? NO_AUTOVACUUM : "analyze table levee_jobs persistent for all");
    }
  }

  /**
   * PostgreSQL keeps a prepared statement's plan until the table is analyzed or altered. With
   * {@code stale} statistics, it is altered, and otherwise this waits for the autovacuum.
   */
  void awaitNewPlans(boolean stale) throws Exception {
    if (postgres && stale) {
      server.sql(NO_AUTOVACUUM);
    } else if (postgres) {
      String query =
          "select autoanalyze_count from pg_stat_user_tables where relname = 'levee_jobs'"
              + " and n_mod_since_analyze <= 50 + n_live_tup / 10 and n_live_tup > "
              + SCAN_ROWS;
      Await.until(
          "the autovacuum",
          () -> {
            Thread.sleep(2_000);
            return !server.sql(query).isEmpty();
          });
    }
  }

  /** Has PostgreSQL log each plan with its row counts. MariaDB logs large ones from its start. */
  void logPlans() throws IOException {
    if (postgres) {
      server.sql("alter system set auto_explain.log_min_duration = 0");
      server.sql("select pg_reload_conf()");
    }
  }

  /** Returns the logged plans that have read many rows, except those with {@code marker}. */
  List<String> scans(String marker) throws IOException {
    Path log = directory.resolve(postgres ? "postgresql.log" : "data/plans.log");
    String text = Files.readString(log, StandardCharsets.ISO_8859_1);
    return Stream.of(text.split(postgres ? "LOG:  duration: " : "# User@Host: "))
        .filter(plan -> !plan.contains(marker))
        .filter(ServerStatistics::isScan)
        .map(plan -> LONG_LIST.matcher(plan).replaceAll("..."))
        .toList();
  }

  /** A planner rightly scans a table of which a statement names every hundredth row or more. */
  private static boolean isScan(String plan) {
    Matcher ids = ID_LIST.matcher(plan);
    long limit = Math.max(SCAN_ROWS, ids.find() ? 100L * ids.group().split(",", -1).length : 0);
    return ROWS_READ.matcher(plan).results().anyMatch(n -> Long.parseLong(n.group(1)) >= limit);
  }
}
