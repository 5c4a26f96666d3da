package io.levee.spring.rows;

import static io.levee.spring.store.Queues.commit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/**
 * The rows follow what an operator does to the store. These tests use the store's API, as the
 * {@code levee} command does; {@code JobRowsEditTest} runs the command itself.
 */
@Tag("slow")
final class OperatorTest extends RowsCase {

  private static final Destination OTHER = Destination.queue("other");

  enum Mode {
    ONLINE,
    OFFLINE,
    /** The disk is lost afterwards, so only the rows tell of the edit. */
    ONLINE_THEN_REPLACED
  }

  private Instance service;

  private Instance startService(String directory) {
    return instance(directory)
        .listeners(Listeners.Work.class, Listeners.Other.class)
        .with(NO_RETRY_YET)
        .start();
  }

  /** Leaves a job in each state, and stops the listeners. */
  @BeforeEach
  void fillTheStore() {
    service = startService("a");
    fail("dead", new Listeners.Fatal("no stock"));
    fail("retry", new IllegalStateException("not yet"));
    service.enqueue("dead", "retry");
    service.awaitDeadLetter();
    awaitRetry(service, "work");
    service.listeners().stop();
    service.enqueue("waiting", "bystander");
    service.delay("delayed");
    heal("dead");
    heal("retry");
    calls.clear();
  }

  /** Edits, starts the listeners, and waits for the rows, each as {@code job in place}. */
  private void edit(Mode mode, Consumer<MessageStore> edit, String... rows) {
    if (mode == Mode.OFFLINE) {
      service.close();
      try (MessageStore store = openStore("a")) {
        edit.accept(store);
      }
      service = startService("a");
      return;
    }
    edit.accept(service.store);
    if (mode == Mode.ONLINE) {
      service.listeners().start();
      return;
    }
    soon().untilAsserted(() -> assertThat(places()).containsExactlyInAnyOrder(rows));
    service.die();
    service = startService("empty");
  }

  private List<String> places() {
    return outside.query(
        "select payload, coalesce(channel, queue) from levee_jobs",
        (row, n) -> new String(row.getBytes(1), UTF_8) + " in " + row.getString(2));
  }

  private static List<StoredMessage> messages(MessageStore store, Destination destination) {
    return store.browse(destination, PageRequest.first(10)).items();
  }

  private static Position find(MessageStore store, Destination destination, String job) {
    return messages(store, destination).stream()
        .filter(message -> store.readBody(message).toUtf8().equals(job))
        .findAny()
        .orElseThrow()
        .position();
  }

  private static DelayedJob.Key delayed(MessageStore store) {
    return store.delays().jobs(WORK, 1).items().get(0).key();
  }

  private static void purgeAll(MessageStore store) {
    store.purge(WORK);
    store.purge(FAILED);
    store
        .delays()
        .jobs(WORK, 10)
        .items()
        .forEach(job -> commit(store, t -> t.cancelJob(WORK, job.key())));
  }

  @ParameterizedTest
  @EnumSource
  void deletedJobsLoseTheirRows(Mode mode) {
    edit(
        mode,
        store ->
            commit(
                store,
                transaction -> {
                  transaction.acknowledge(find(store, WORK, "waiting"));
                  transaction.cancelRetry(find(store, WORK, "retry"));
                  transaction.cancelJob(WORK, delayed(store));
                  transaction.acknowledge(find(store, FAILED, "dead"));
                }),
        "bystander in work");

    awaitOnly("bystander");
  }

  @ParameterizedTest
  @EnumSource
  void purgedJobsLoseTheirRows(Mode mode) {
    edit(mode, OperatorTest::purgeAll);

    service.enqueue("next");
    awaitOnly("next");
  }

  @ParameterizedTest
  @EnumSource
  void movedJobsRunInTheirNewQueue(Mode mode) {
    edit(
        mode,
        store ->
            commit(
                store,
                transaction -> {
                  transaction.move(find(store, WORK, "waiting"), OTHER);
                  transaction.move(find(store, WORK, "retry"), OTHER);
                  transaction.moveJob(WORK, delayed(store), OTHER);
                  transaction.restore(find(store, FAILED, "dead"), Optional.of(OTHER));
                }),
        "waiting in other",
        "retry in other",
        "delayed in other",
        "dead in other",
        "bystander in work");

    awaitCommitted("waiting", "retry", "dead", "bystander");
    soon().until(() -> service.delayed("other") == 1);
    service.runDelayed();
    awaitOnly("waiting", "retry", "delayed", "dead", "bystander");
    assertThat(calls)
        .filteredOn(call -> call.context().queue().equals("work"))
        .extracting(Call::job)
        .containsExactly("bystander");
  }

  @ParameterizedTest
  @EnumSource
  void retriedAndHastenedJobsRun(Mode mode) {
    edit(
        mode,
        store ->
            commit(
                store,
                transaction -> {
                  transaction.retryNow(find(store, WORK, "retry"));
                  transaction.runJobNow(WORK, delayed(store));
                  transaction.restore(find(store, FAILED, "dead"), Optional.empty());
                }),
        "waiting in work",
        "retry in work",
        "delayed in work",
        "dead in work",
        "bystander in work");

    if (mode == Mode.ONLINE_THEN_REPLACED) { // a row keeps its due time
      service.awaitDelayed(1);
      awaitRetry(service, "work");
      commit(service.store, it -> it.retryNow(find(service.store, WORK, "retry")));
      service.runDelayed();
    }
    awaitOnly("waiting", "retry", "delayed", "dead", "bystander");
    assertThat(attempts("dead")).containsExactly(1);
    assertThat(attempts("retry")).containsExactly(2);
  }

  @Test
  void aParkedJobStaysParkedThroughARestartAndRunsWhenItIsMovedBack() {
    Destination parked = Destination.queue("parked");
    service.store.declare(parked);
    commit(service.store, t -> t.move(find(service.store, WORK, "waiting"), parked));
    soon().until(() -> places().contains("waiting in parked"));
    service.die();
    service = startService("a");
    awaitCommitted("bystander");

    commit(service.store, t -> t.move(find(service.store, parked, "waiting"), WORK));

    awaitCommitted("bystander", "waiting");
  }

  @ParameterizedTest(name = "after the rows were deleted: {0}")
  @ValueSource(booleans = {false, true})
  void anUndonePurgeRunsItsJobs(boolean noticed) {
    List<StoredMessage> purged = messages(service.store, WORK);
    if (noticed) {
      purgeAll(service.store);
      soon().until(() -> rows().isEmpty());
    }

    edit(
        Mode.OFFLINE,
        store -> {
          purgeAll(store);
          for (StoredMessage old : purged) {
            Message message = Message.of(old.header(), old.body().orElseThrow());
            commit(store, t -> t.enqueue(WORK, message.withIdentity(old.identity().orElseThrow())));
          }
        });

    awaitOnly("retry", "waiting", "bystander");
  }

  @Test
  void aLostStoreIsNotTakenForAPurge() throws IOException {
    service.close();
    FileSystemUtils.deleteRecursively(files.resolve("a/store"));

    service = startService("a");

    service.awaitDeadLetter();
    service.awaitDelayed(1);
    soon().until(() -> done().containsAll(List.of("waiting", "bystander")));
  }
}
