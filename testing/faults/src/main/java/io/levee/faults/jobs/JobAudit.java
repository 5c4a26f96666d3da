package io.levee.faults.jobs;

import io.levee.faults.check.Stores;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Opens the store of a process that has ended, and checks what the history cannot show. */
final class JobAudit implements AutoCloseable {
  private final Path directory;
  private final Mix mix;
  private final History findings;
  private final MessageStore store;

  JobAudit(Path directory, StoreOptions options, Mix mix, History findings) {
    this.directory = directory;
    this.mix = mix;
    this.findings = findings;
    // With the clock a day ahead, every delayed job that is not dead must be available.
    store =
        LevelDbMessageStore.openExisting(
            directory,
            mix == Mix.BUSY ? options : options.withClock(() -> Instant.now().plusSeconds(86_400)));
  }

  /** Does the remaining jobs. One that crashed while it ran alone must not wait for a backoff. */
  void drainAndRecord(History history) {
    findings.report(
        Finding.DEAD_LETTERED,
        "healthy jobs",
        deadLetters().stream().filter(job -> !mix.mayDie(job.sequence())).toList());
    WorkQueueOptions atOnce = WorkQueueOptions.DEFAULT.backingOff(List.of(0L, 0L, 0L, 0L, 1L));
    for (Destination queue : mix.queues) {
      QueueConsumer.start(
              store,
              store.workQueue(queue, atOnce),
              4,
              (job, transaction) -> new Attempt(history, job, transaction).applyEffect())
          .drain();
      long left = store.find(queue).orElseThrow().messageCount();
      Finding.STALLED.unless(left == 0, left + " jobs cannot be consumed after the restart");
    }
    record(history);
  }

  /** Records all jobs and results as consumed, and compares the store's counters with them. */
  void record(History history) {
    List<StoredMessage> results = Stores.messages(store, Attempt.RESULTS);
    findings.report(
        Finding.ALTERED,
        "the bodies of jobs",
        results.stream().filter(result -> result.bodySize() > 0).map(Attempt::item).toList());
    List<Item> all = new ArrayList<>(deadLetters());
    mix.queues.forEach(
        queue -> Stores.messages(store, queue).forEach(job -> all.add(Attempt.item(job))));
    results.forEach(result -> all.add(Attempt.item(result)));
    history.consumed("audit", all);

    long sent = Attempt.count(store, Attempt.SENT);
    if (!all.stream()
        .map(Item::sequence)
        .sorted()
        .toList()
        .equals(LongStream.range(0, sent).boxed().toList())) {
      findings.report(
          Finding.TORN,
          "The store has counted %d jobs, but its %d jobs and results are not one of each"
              .formatted(sent, all.size()));
    }
    Set<Long> done =
        results.stream().map(each -> Attempt.item(each).sequence()).collect(Collectors.toSet());
    findings.report(
        Finding.TORN,
        "jobs whose count of effects differs from their results",
        LongStream.range(0, sent)
            .filter(job -> Attempt.count(store, job) != (done.contains(job) ? 1 : 0))
            .boxed()
            .toList());
  }

  List<Item> deadLetters() {
    return Stores.messages(store, JobsMain.FAILED).stream().map(Attempt::item).toList();
  }

  /** Also runs the store's own check. */
  @Override
  public void close() {
    store.close();
    findings.report(Finding.INCONSISTENT, "faults of the store", Stores.faults(directory));
  }
}
