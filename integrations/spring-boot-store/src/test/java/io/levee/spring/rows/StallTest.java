package io.levee.spring.rows;

import static io.levee.spring.store.Queues.commit;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.springframework.context.Lifecycle;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Work goes on when connections are scarce. */
final class StallTest extends RowsCase {

  private static final String BLOCKED =
      "select 1 from information_schema.sessions where blocker_id is not null";

  private Line line(int connections) {
    HikariDataSource pool = pool(url);
    pool.setMaximumPoolSize(connections);
    pool.setConnectionTimeout(Duration.ofHours(1).toMillis());
    return new Line(pool);
  }

  @Test
  void oneConnectionIsEnoughForJobsRetriesAndDeadLetters() {
    Instance a =
        instance("a").line(line(1)).listeners(Listeners.Work.class, Listeners.Mail.class).start();
    on("parent", call -> a.queues.enqueue("mail", "child"));
    fail("bad", new IllegalStateException("not yet"));

    a.enqueue("parent", "bad");

    var letter = a.awaitDeadLetter();
    heal("bad");
    a.retry(letter);
    awaitOnly("parent", "child", "bad");
  }

  /** The requests hold the connection that the first look at the tables needs. */
  @Test
  void requestsThatFillThePoolWhenTheDatabaseComesUpDoNotKeepTheJobsDown() {
    start("creator").close();
    Line line = line(1);
    line.cut();
    Instance a = instance("a").line(line).with(PATIENT).start();
    line.resume();

    CompletableFuture<Object> first =
        inThread(() -> {
          a.enqueue("early");
          return null;
        });

    soon().until(first::isDone);
    assertThat(first).isCompletedExceptionally();
    a.queues.enqueue("work", "next");
    awaitOnly("next");
  }

  /** As after a checkpoint, or when a cached test context is used again. */
  @Test
  void aStartThatOvertakesAStopWhichWaitsForTheDatabaseKeepsTheHeartbeat() {
    Line line = line(10);
    line.cut();
    AtomicReference<Lifecycle> context = new AtomicReference<>();
    Gate hanging = gate();
    AtomicBoolean hangs = new AtomicBoolean();
    Instance a =
        instance("a")
            .line(line)
            .beans(context::set)
            .dataSource(source ->
                new DelegatingDataSource(source) {
                  @Override
                  public Connection getConnection() throws SQLException {
                    if (hangs.get()) {
                      hanging.pass();
                    }
                    return super.getConnection();
                  }
                })
            .start();
    hangs.set(true);
    hanging.awaitArrivals(1);
    context.get().stop();
    Thread starting = new Thread(context.get()::start);
    starting.start();
    soon().until(() -> starting.getState() == Thread.State.BLOCKED);

    line.resume();
    hanging.open();

    soon().until(() -> !starting.isAlive());
    a.awaitHeartbeats(3);
    a.enqueue("job");
    awaitOnly("job");
  }

  /** The adoption of an imported job waits for its row, which another instance has locked. */
  @Test
  void aWorkerThatWaitsForARowDoesNotSilenceTheHeartbeat() {
    Instance a = start("a");
    Instance b = instance("b").listeners(Listeners.Other.class).start();
    Gate running = hold("job");
    a.enqueue("job");
    running.awaitArrivals(1);
    StoredMessage job = a.store.browse(WORK, PageRequest.first(1)).items().get(0);

    commit(
        b.store,
        tx ->
            tx.enqueue(
                Destination.queue("other"),
                Message.of(job.header(), a.store.readBody(job))
                    .withIdentity(job.identity().orElseThrow())));
    soon().until(() -> outside.queryForList(BLOCKED).size() == 1);

    b.awaitHeartbeats(3);
    running.open();
    soon().until(() -> rows().isEmpty() && done().contains("job"));
  }
}
