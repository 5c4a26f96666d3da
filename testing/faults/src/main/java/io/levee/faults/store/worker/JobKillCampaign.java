package io.levee.faults.store.worker;

import static io.levee.faults.store.worker.JobLedger.require;
import static io.levee.faults.store.worker.MixedJobsMain.QUEUES;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.StoreProcess;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.system.Directories;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills a process with slow, delayed, failing and process-killing jobs, again and again on one
 * store. A round ends with one SIGKILL; a process that a job has killed before that is restarted.
 * Each healthy job must take effect once and never early, and only bad jobs may be dead-lettered.
 */
public final class JobKillCampaign implements Campaign {

  /** A job may kill once unmarked, twice marked, and then once per attempt. */
  private static final int MAX_KILLS_PER_JOB = 3 + MixedJobsMain.ATTEMPTS;

  private final LongAdder jobs = new LongAdder();
  private final LongAdder killsByJobs = new LongAdder();
  private final LongAdder deadKillers = new LongAdder();

  @Override
  public String name() {
    return "job-kill";
  }

  @Override
  public int fullRounds() {
    return 50;
  }

  @Override
  public int maxSeriesLength() {
    return 50;
  }

  @Override
  public int variants() {
    return 1;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    return new Kills(testbed, testbed.newDirectory(), StoreSettings.random(random));
  }

  @Override
  public List<String> finish() {
    return List.of(
        "%d jobs done; jobs killed the process %d times, and %d were dead-lettered for it"
            .formatted(jobs.sum(), killsByJobs.sum(), deadKillers.sum()));
  }

  private final class Kills implements Series {

    private final Testbed testbed;
    private final Path directory;
    private final StoreSettings settings;
    private final JobLedger ledger = new JobLedger();
    private final Map<Integer, Long> dueAtMillis = new HashMap<>();
    private final Map<List<Integer>, Long> failedAtMillis = new HashMap<>(); // by job and attempt
    private final Map<Integer, Integer> kills = new HashMap<>();
    private long dead;
    private boolean lapsed;

    Kills(Testbed testbed, Path directory, StoreSettings settings) {
      this.testbed = testbed;
      this.directory = directory;
      this.settings = settings;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      Path store = directory.resolve("store");
      int remaining = 1 + random.nextInt(150);
      while (remaining > 0) {
        remaining = runProcess(store, remaining, random);
      }
      // A copy is examined, so that the next process has to recover the store itself.
      Path scratch = testbed.newMemoryDirectory();
      try {
        Directories.copy(store, scratch.resolve("copy"));
        examine(scratch.resolve("copy"));
      } catch (StoreException e) {
        throw new BadRoundException("UNREADABLE", e.toString());
      } finally {
        Directories.delete(scratch);
      }
      return "exactly-once";
    }

    /** Returns how many jobs remain to be done before the SIGKILL, or 0 after it. */
    private int runProcess(Path store, int remaining, SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      Launcher workers =
          testbed
              .product()
              .launcher(List.of(), MixedJobsMain.class, store.toString(), settings.format());
      try (StoreProcess child = StoreProcess.start(workers)) {
        boolean alive = child.await(Event.Type.CONFIRMED, remaining);
        int done = child.count(Event.Type.CONFIRMED);
        LockSupport.parkNanos(random.nextInt(20_000_000));
        child.kill();
        List<Event> events = child.takeEvents();
        Verdicts.requireHealthy(events);
        jobs.add(ledger.confirm(events));
        // On a loaded machine a renewal can come too late, and a takeover has no backoff.
        lapsed = events.stream().anyMatch(event -> event.text().contains("the lease expired"));
        boolean killedByJob = false;
        for (Event event : events) {
          killedByJob |= event.type() == Event.Type.JOB && follow(event.words());
        }
        if (!alive && !killedByJob) {
          throw Verdicts.abort(events);
        }
        return alive ? 0 : remaining - done;
      }
    }

    /** Checks one step of a job. Returns whether it has killed the process. */
    private boolean follow(List<String> words) throws BadRoundException {
      int job = Integer.parseInt(words.get(1));
      int attempt = Integer.parseInt(words.get(2));
      long millis = Long.parseLong(words.get(3));
      switch (words.get(0)) {
        case "delayed" -> dueAtMillis.put(job, millis);
        case "fails" -> failedAtMillis.put(List.of(job, attempt), lapsed ? 0 : millis);
        case "started" -> started(job, attempt, millis);
        case "kills" -> {
          killsByJobs.increment();
          int count = kills.merge(job, 1, Integer::sum);
          require(count <= MAX_KILLS_PER_JOB, "CRASH-LOOP", job, "has killed " + count + " times");
          return true;
        }
        default -> throw new IllegalArgumentException("Unknown event: " + words);
      }
      return false;
    }

    private void started(int job, int attempt, long millis) throws BadRoundException {
      long early = dueAtMillis.getOrDefault(job, 0L) - millis;
      require(early <= 0, "EARLY", job, "started " + early + " ms before it was due");
      Long failedAt = failedAtMillis.get(List.of(job, attempt - 1));
      require(
          failedAt == null || millis >= failedAt + MixedJobsMain.BACKOFF_MILLIS,
          "EARLY",
          job,
          "was retried before the end of its backoff");
      failedAtMillis.remove(List.of(job, attempt)); // a repetition: that failure was never stored
    }

    /** With the clock a day ahead, every job that is not dead must be available. */
    private void examine(Path copy) throws BadRoundException {
      try (MessageStore store =
          LevelDbMessageStore.openExisting(
              copy, settings.options().withClock(() -> Instant.now().plusSeconds(86_400)))) {
        requireOnlyBadJobsDead(store);
        for (Destination queue : QUEUES) {
          JobLedger.drain(store, queue);
        }
        ledger.requireExactlyOnce(store, QUEUES);
      }
      JobLedger.requireConsistent(copy);
    }

    private void requireOnlyBadJobsDead(MessageStore store) throws BadRoundException {
      long killers = 0;
      for (StoredMessage letter : JobLedger.messages(store, QueueWorkersMain.FAILED)) {
        int job = QueueWorkersMain.number(letter.header());
        boolean bad = MixedJobsMain.kills(job) || MixedJobsMain.alwaysFails(job);
        require(bad, "DEAD-LETTERED", job, "is healthy");
        killers += MixedJobsMain.kills(job) ? 1 : 0;
      }
      deadKillers.add(killers - dead);
      dead = killers;
    }

    @Override
    public void keep(Path target) throws IOException {
      Directories.copy(directory, target.resolve("series"));
    }

    @Override
    public void close() throws IOException {
      Directories.delete(directory);
    }
  }
}
