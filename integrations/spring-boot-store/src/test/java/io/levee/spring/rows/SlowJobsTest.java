package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.spring.store.JobContext;
import io.levee.spring.store.QueueListener;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Twenty-five jobs wait for a remote service, and the pool has ten connections. */
final class SlowJobsTest extends RowsCase {

  static class Webhooks extends Listeners.Base {
    @QueueListener(value = "webhooks", concurrency = 25)
    void call(String job, JobContext context) {
      run(job, context);
    }
  }

  static class Mailer extends Listeners.Base {
    @QueueListener(value = "webhooks", concurrency = 25, transactional = false)
    void call(String job, JobContext context) {
      run(job, context);
    }
  }

  private final Gate remote = gate();

  private Instance startSlowJobs(Class<?> listener) {
    on("slow", call -> remote.pass());
    Instance a = instance("a").listeners(listener, Listeners.Work.class).with(PATIENT).start();
    a.commit(() -> IntStream.range(0, 25).forEach(i -> a.queues.enqueue("webhooks", "slow")));
    return a;
  }

  /** Returns when that many requests have had a transaction at the same time. */
  private void serveAtOnce(Instance instance, int requests) {
    Gate inTransaction = gate();
    var served =
        inThread(() ->
            atOnce(
                requests,
                i ->
                    instance
                        .transactions()
                        .execute(status -> {
                          inTransaction.pass();
                          return instance.jdbc.queryForObject("select 1", Integer.class);
                        })));
    inTransaction.awaitArrivals(requests);
    inTransaction.open();
    assertThat(served.join()).containsOnly(1);
  }

  private void finish(Instance instance) {
    instance.enqueue("quick");
    soon().until(() -> done().contains("quick"));
    remote.open();
    awaitOnly(
        Stream.concat(Stream.of("quick"), Stream.generate(() -> "slow").limit(25))
            .toArray(String[]::new));
  }

  @Test
  void jobsInTransactionsLeaveThePoolToRequestsAndToOtherListeners() {
    Instance a = startSlowJobs(Webhooks.class);
    remote.awaitArrivals(4);

    serveAtOnce(a, 5);

    finish(a);
  }

  @Test
  void jobsOutsideTransactionsAllRunAndHoldNoConnection() {
    Instance a = startSlowJobs(Mailer.class);
    remote.awaitArrivals(25);

    serveAtOnce(a, 10);

    assertThat(rows()).hasSize(25);
    finish(a);
  }
}
