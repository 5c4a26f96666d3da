package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.spring.store.JobOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Deduplication and cancelling by key. */
abstract class KeyContract extends RowsCase {

  static final JobOptions NOW = JobOptions.DEFAULT.withKey("key");
  static final JobOptions LATER = NOW.withDelay(Duration.ofDays(1));

  /** Returns once the call has sent a statement with {@code verb}, or one that locks. */
  private static CompletableFuture<Boolean> send(
      Instance instance, String verb, Supplier<Boolean> call) {
    String waiting = ".*" + verb + " .*|.* for (update|share)|.* on duplicate key .*";
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    CompletableFuture<Boolean> result =
        inThread(() -> {
          thread.complete(Thread.currentThread());
          return instance.transactions().execute(status -> call.get());
        });
    soon()
        .until(
            () -> result.isDone() || instance.line.lastStatement(thread.join()).matches(waiting));
    return result;
  }

  @Test
  void aDuplicateIsDroppedAndItsTransactionGoesOn() {
    Instance a = instance("a").listeners(Listeners.Work.class, Listeners.Other.class).start();

    a.commit(() -> {
      assertThat(a.queues.enqueue("work", "first", LATER)).isTrue();
      assertThat(a.queues.enqueue("work", "second", NOW)).isFalse();
      assertThat(a.queues.enqueue("work", "upper case", NOW.withKey("KEY"))).isTrue();
      assertThat(a.queues.enqueue("work", "with a space", NOW.withKey("key "))).isTrue();
      assertThat(a.queues.enqueue("other", "other queue", NOW)).isTrue();
    });
    assertThat(a.queues.enqueue("work", "third", NOW)).isFalse();

    a.runDelayed();
    awaitOnly("first", "upper case", "with a space", "other queue");
    assertThat(a.queues.cancel("work", "key")).isFalse();
    assertThat(a.queues.enqueue("work", "fourth", NOW)).isTrue();
    awaitOnly("first", "upper case", "with a space", "other queue", "fourth");
  }

  /** MariaDB's transactions read from a snapshot by default. */
  @Test
  void aTransactionReplacesAJobThatIsNewerThanItsFirstRead() {
    Instance a = start("a");

    a.commit(() -> {
      a.jdbc.queryForList("select job from done");
      assertThat(inThread(() -> a.queues.enqueue("work", "old", LATER)).join()).isTrue();
      assertThat(a.queues.cancel("work", "key")).isTrue();
      assertThat(a.queues.enqueue("work", "new", NOW)).isTrue();
    });

    awaitOnly("new");
  }

  @Test
  void ofConcurrentCallsOnTwoInstancesOneWins() {
    List<Instance> both = List.of(start("a"), start("b"));

    for (String key : names("key", 5)) {
      JobOptions options = LATER.withKey(key);
      assertThat(atOnce(8, i -> both.get(i % 2).queues.enqueue("work", key, options)))
          .containsOnlyOnce(true);
      assertThat(rows()).containsExactly(key);
      assertThat(atOnce(8, i -> both.get(i % 2).queues.cancel("work", key))).containsOnlyOnce(true);
      assertThat(rows()).isEmpty();
    }

    both.get(0).queues.enqueue("work", "next", NOW.withKey("key0"));
    awaitCommitted("next");
  }

  @ParameterizedTest(name = "a job had the key: {0}")
  @ValueSource(booleans = {true, false})
  void ofTwoTransactionsThatReplaceAJobTheLaterWins(boolean existed) {
    Instance a = start("a");
    Instance b = start("b");
    if (existed) {
      a.queues.enqueue("work", "old", LATER);
    }
    List<CompletableFuture<Boolean>> second = new ArrayList<>();

    a.commit(() -> {
      assertThat(a.queues.cancel("work", "key")).isEqualTo(existed);
      second.add(
          send(
              b,
              existed ? "delete" : "insert",
              () -> b.queues.cancel("work", "key") && b.queues.enqueue("work", "second", NOW)));
      b.awaitHeartbeats(2); // by then the statement waits in the database
      assertThat(a.queues.enqueue("work", "first", LATER)).isTrue();
    });

    assertThat(second.get(0).join()).isTrue();
    awaitOnly("second");
  }

  /** JPA leaves an {@code AFTER_COMMIT} listener such a connection too. */
  @Test
  void aCancelInAutoCommitModeThatLosesItsConnectionLeavesTheKeyFree() {
    Instance a = start("a", PATIENT);
    a.line.breakBefore(sql -> sql.startsWith("delete") && sql.endsWith("levee_jobs where id = ?"));
    TransactionTemplate scope = a.transactions();
    scope.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);

    assertThatThrownBy(() ->
            scope.executeWithoutResult(status -> {
              a.jdbc.execute("select 1");
              a.queues.cancel("work", "key");
            }))
        .hasRootCauseMessage("The line was cut");

    assertThat(rows()).isEmpty();
    assertThat(a.queues.enqueue("work", "later", JobOptions.DEFAULT.withKey("key"))).isTrue();
    awaitOnly("later");
  }

  @Test
  void ofRacingReplacementsNoneIsDropped() {
    List<Instance> both = List.of(start("a"), start("b"));

    for (int round = 0; round < 20; round++) {
      String key = "key" + round / 2;
      List<Boolean> cancelled = atOnce(2, i -> replace(both.get(i), key));
      assertThat(cancelled).containsExactlyInAnyOrder(true, round % 2 == 1);
    }

    assertThat(rows()).containsExactlyInAnyOrder(names("key", 10));
  }

  private static boolean replace(Instance instance, String key) {
    return instance
        .transactions()
        .execute(status -> {
          boolean cancelled = instance.queues.cancel("work", key);
          assertThat(instance.queues.enqueue("work", key, LATER.withKey(key))).isTrue();
          return cancelled;
        });
  }

  @Test
  void theOwnerDropsAJobThatAnotherInstanceHasCancelled() {
    Instance a = start("a", "levee.jobs.takeover-after=1s");
    Instance b = start("b", PATIENT);
    a.queues.enqueue("work", "cancelled", LATER);
    a.queues.enqueue("work", "kept", LATER.withKey("kept"));

    b.rollBack(() -> assertThat(b.queues.cancel("work", "kept")).isTrue());
    b.commit(() -> {
      assertThat(b.queues.cancel("work", "key")).isTrue();
      assertThat(b.queues.enqueue("work", "new", NOW)).isTrue();
      assertThat(b.jdbc.queryForList("select id from levee_jobs where channel is not null"))
          .isEmpty();
    });

    a.awaitDelayed(1);
    a.runDelayed();
    awaitOnly("kept", "new");
    soon().until(() -> outside.queryForList("select id from levee_jobs").isEmpty());
  }

  @Test
  void aCancelReachesAnOwnerThatTakesOverWhileItRuns() {
    Instance a = start("a", PATIENT, NOT_LISTENING);
    Instance b = start("b", NOT_LISTENING);
    a.queues.enqueue("work", "cancelled", LATER);
    a.line.before(
        ".*delete from \\S*levee_jobs .*",
        () -> {
          CompletableFuture.runAsync(b.listeners()::start).join();
          b.awaitDelayed(1);
        });

    assertThat(a.queues.cancel("work", "key")).isTrue();

    awaitOnly();
  }

  /** A lock on the gap of a missing key would make these wait for each other. */
  @Test
  void transactionsThatReplaceDifferentNewKeysDoNotDeadlock() {
    Instance a = start("a");
    Gate cancelled = gate();
    String[] keys = names("key", 8);
    IntFunction<Boolean> replace =
        i ->
            a.transactions()
                .execute(status -> {
                  assertThat(a.queues.cancel("work", keys[i])).isFalse();
                  cancelled.pass();
                  return a.queues.enqueue("work", keys[i], NOW.withKey(keys[i]));
                });
    var enqueued = inThread(() -> atOnce(keys.length, replace));
    cancelled.awaitArrivals(keys.length);

    cancelled.open();

    assertThat(enqueued.join()).containsOnly(true);
    awaitOnly(keys);
  }

  @Test
  void aDuplicateOfAnEnqueueThatRollsBackIsKept() {
    Instance a = start("a");
    List<CompletableFuture<Boolean>> second = new ArrayList<>();

    a.rollBack(() -> {
      a.queues.enqueue("work", "first", NOW);
      second.add(send(a, "insert", () -> a.queues.enqueue("work", "second", NOW)));
    });

    assertThat(second.get(0).join()).isTrue();
    awaitOnly("second");
  }

  /** The running job may have read its data already. */
  @Test
  void aRunningJobThatCommitsIsFollowedByOneOfItsDuplicates() {
    Gate running = hold("running");
    Instance a = start("a");
    a.queues.enqueue("work", "running", NOW);
    running.awaitArrivals(1);

    var enqueued =
        IntStream.range(0, 3)
            .mapToObj(i -> send(a, "insert", () -> a.queues.enqueue("work", "next", LATER)))
            .toList();
    running.open();

    assertThat(enqueued.stream().map(CompletableFuture::join)).containsOnlyOnce(true);
    a.runDelayed();
    awaitOnly("running", "next");
  }

  /** Otherwise no job would see what the transaction of the duplicate has written. */
  @ParameterizedTest
  @ValueSource(strings = {"work", "mail"})
  void aJobDoesNotStartBeforeTheTransactionOfItsDuplicateEnds(String queue) {
    Instance a =
        instance("a")
            .listeners(Listeners.Work.class, Listeners.Mail.class)
            .with(NOT_LISTENING)
            .start();
    List<String> seen = new CopyOnWriteArrayList<>();
    on("job", call -> seen.addAll(done()));
    a.queues.enqueue(queue, "job", NOW);

    a.commit(() -> {
      a.jdbc.update("insert into done values ('change')");
      assertThat(a.queues.enqueue(queue, "duplicate", NOW)).isFalse();
      CompletableFuture.runAsync(a.listeners()::start).join();
      a.awaitHeartbeats(4);
    });

    awaitOnly("change", "job");
    assertThat(seen).contains("change");
  }

  @ParameterizedTest(name = "the job fails: {0}")
  @ValueSource(booleans = {false, true})
  void cancellingARunningJobTellsWhetherItCommitted(boolean fails) {
    Gate running =
        hold(
            "running",
            () -> {
              if (fails) {
                throw new IllegalStateException("no stock");
              }
            });
    Instance a = start("a", NO_RETRY_YET);
    a.queues.enqueue("work", "running", NOW);
    running.awaitArrivals(1);

    var cancelled = send(a, "delete", () -> a.queues.cancel("work", "key"));
    running.open();

    assertThat(cancelled.join()).isEqualTo(fails);
    a.enqueue("next");
    awaitOnly(fails ? new String[] {"next"} : new String[] {"running", "next"});
  }

  @ParameterizedTest
  @ValueSource(strings = {"work", "mail"})
  void aJobEnqueuesItsSuccessorUnderItsOwnKey(String queue) {
    Instance a = instance("a").listeners(Listeners.Work.class, Listeners.Mail.class).start();
    on("first", call -> a.queues.enqueue(queue, "second", NOW));

    a.queues.enqueue(queue, "first", NOW);

    awaitOnly("first", "second");
  }
}
