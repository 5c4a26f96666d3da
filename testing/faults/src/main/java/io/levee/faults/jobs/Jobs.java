package io.levee.faults.jobs;

import io.levee.faults.check.Delivery;
import io.levee.faults.check.Stores;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.history.Item;
import io.levee.faults.system.Child;
import io.levee.faults.system.Directories;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.QueueConsumer;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueueOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Jobs on work queues, each with an effect in the transaction that acknowledges it. After each
 * fault, every job must be waiting, dead-lettered or done, and have had its effect once if it is
 * done and otherwise never.
 */
public final class Jobs implements Workload {
  /** A commit must return within 30 s. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(35);

  private final Run run;
  private final JobHost host;
  private final Mix mix;
  private final Steps steps;
  private final Path scratch;
  private final int writeBufferBytes;
  private final AtomicBoolean lapsed = new AtomicBoolean();
  private Child process;
  private int starts;

  public Jobs(Run run, JobHost host, Mix mix) throws IOException {
    this.run = run;
    this.host = host;
    this.mix = mix;
    steps = new Steps(run.history(), mix.backoffMillis.get(0));
    scratch = run.newMemoryDirectory();
    // 64 to 256 KiB keep checkpoints, segment reuse and relocation busy.
    writeBufferBytes = (64 << 10) << run.random().nextInt(3);
  }

  /** Each round starts a process of its own. */
  @Override
  public void start() {}

  /** Returns a process that has done some jobs. It is restarted if a job kills it before that. */
  Child work(SplittableRandom random) throws Exception {
    long goal = done() + 1 + random.nextInt(mix.maxJobsPerRound);
    launch();
    while (done() < goal) {
      Finding.STALLED.unless(
          run.progressesTo(SILENCE_LIMIT, this::done, () -> done() >= goal || process.hasEnded()),
          "%s did no job for %d s".formatted(process, SILENCE_LIMIT.toSeconds()));
      if (process.hasEnded()) {
        judgeEnd(JobsMain.KILLED_BY_JOB);
        launch();
      }
    }
    LockSupport.parkNanos(random.nextInt(20_000_000));
    return process;
  }

  private long done() {
    return run.history().commits(Attempt.CLIENT);
  }

  private void launch() throws IOException {
    Object[] arguments = {mix, "start-" + ++starts, host.store(), writeBufferBytes};
    process = run.launch("process.log", List.of(), this::hear, JobsMain.class, arguments);
  }

  /** On a loaded machine a renewal can come too late. */
  private boolean hear(String line) {
    lapsed.compareAndSet(false, line.contains("the lease expired"));
    return false;
  }

  private void judgeEnd(int expectedStatus) throws InterruptedException {
    int status = process.awaitExit(Run.LIMIT);
    if (status == JobsMain.KILLED_BY_JOB) {
      run.count("jobs", "killed-the-process");
    } else {
      Finding.CRASHED.unless(status == expectedStatus, process + " ended with status " + status);
    }
    steps.follow(lapsed.getAndSet(false));
  }

  /** Examines a copy, so that the next process has to recover the store itself. */
  @Override
  public void resume() throws IOException, InterruptedException {
    if (starts == 0) {
      return;
    }
    judgeEnd(Child.SIGKILL_STATUS);
    Directories.copy(host.store(), scratch.resolve("copy"));
    try (JobAudit audit = audit(scratch.resolve("copy"))) {
      if (mix == Mix.BUSY) { // a browse does not show delayed jobs
        judgeAsIfLast(audit::record);
      }
      judgeAsIfLast(audit::drainAndRecord);
    }
  }

  /** Judges a copy of the history, to which {@code ending} has added what the store holds. */
  private void judgeAsIfLast(Consumer<History> ending) throws IOException {
    Path file = scratch.resolve("history.txt");
    Files.copy(run.history().file(), file, StandardCopyOption.REPLACE_EXISTING);
    try (History copy = new History(file)) {
      ending.accept(copy);
      Delivery.report(run.history(), new Delivery(copy).violations());
    }
  }

  @Override
  public void finish() {
    try (JobAudit audit = audit(host.store())) {
      audit.drainAndRecord(run.history());
      for (Item job : audit.deadLetters()) {
        run.tally().add("jobs", mix.kills(job.sequence()) ? "dead-for-killing" : "dead", 1);
      }
    }
    run.tally().add("jobs", "done", done());
  }

  private JobAudit audit(Path store) {
    return new JobAudit(store, JobsMain.options(writeBufferBytes), mix, run.history());
  }

  /** Opens the store of a process that has ended, and checks what the history cannot show. */
  private static final class JobAudit implements AutoCloseable {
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
              mix == Mix.BUSY
                  ? options
                  : options.withClock(() -> Instant.now().plusSeconds(86_400)));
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
}
