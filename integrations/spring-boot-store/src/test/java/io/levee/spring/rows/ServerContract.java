package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.levee.spring.rows.Databases.Product;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** What only a database in a process of its own can do to a job. */
abstract class ServerContract extends RowsCase {

  /** The server is up again before the job notices. Another application starts meanwhile. */
  @Test
  void aRestartCostsNoAttemptAndNoStart() throws IOException {
    Gate running = hold("job");
    Instance a = start("a");
    a.enqueue("job");
    running.awaitArrivals(1);

    databases.server().stop();
    Instance late;
    try {
      late = start("late", "spring.application.name=billing");
    } finally {
      databases.server().start();
    }
    outside = new JdbcTemplate(pool(url));
    running.open();
    late.enqueue("late");

    awaitOnly("job", "late");
    assertThat(attempts("job")).containsExactly(1, 1);
  }

  /**
   * Hibernate's {@code find} returns null for a lost connection, so the listener blames the job.
   */
  @Test
  void aRestartCostsNoAttemptIfTheListenersExceptionHidesIt() throws IOException {
    Gate running =
        hold(
            "job",
            () -> {
              throw new IllegalStateException("There is no order 7.");
            });
    start("a").enqueue("job");
    running.awaitArrivals(1);

    databases.server().stop();
    databases.server().start();
    outside = new JdbcTemplate(pool(url));
    running.open();

    awaitOnly("job");
    assertThat(attempts("job")).containsExactly(1, 1);
  }

  @Test
  void aRestartBetweenTheClaimAndTheListenerCostsNoAttempt() throws IOException {
    HikariDataSource pool = pool(url);
    Instance a = instance("a").line(new Line(pool)).with(PATIENT).start();
    Gate claimed = gate();
    a.line.holdClaims(claimed);
    a.enqueue("job");
    claimed.awaitArrivals(1);

    databases.server().stop();
    databases.server().start();
    outside = new JdbcTemplate(pool(url));
    pool.getHikariPoolMXBean().softEvictConnections(); // no other connection shows the outage
    claimed.open();

    awaitOnly("job");
    assertThat(attempts("job")).containsExactly(1, 1);
  }

  @Test
  void aConnectionThatTheJobsIdlenessEndedCostsAnAttempt() {
    boolean postgres = databases.product() == Product.POSTGRESQL;
    String sessions =
        postgres
            ? "select pid from pg_stat_activity where pid = ?"
            : "select id from information_schema.processlist where id = ?";
    Instance a = start("a");
    on(
        "job",
        call -> {
          if (call.context().attempt() == 1) {
            int session =
                a.jdbc.queryForObject(
                    postgres ? "select pg_backend_pid()" : "select connection_id()", Integer.class);
            a.jdbc.execute(
                postgres
                    ? "set idle_in_transaction_session_timeout = 50"
                    : "set session wait_timeout = 1");
            soon().until(() -> outside.queryForList(sessions, session).isEmpty());
          }
        });

    a.enqueue("job");

    awaitOnly("job");
    assertThat(attempts("job")).endsWith(1, 2);
  }
}
