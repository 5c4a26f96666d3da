package io.levee.faults.store.worker;

import static io.levee.faults.store.worker.QueueWorkersMain.JOBS;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.StoreProcess;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.system.Directories;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills a process with queue workers, again and again on one store. After each kill, every job must
 * be waiting, dead-lettered or done, and have had its effect once if it is done and otherwise
 * never.
 */
public final class WorkerKillCampaign implements Campaign {

  @Override
  public String name() {
    return "worker-kill";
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

  private static final class Kills implements Series {
    private final Testbed testbed;
    private final Path directory;
    private final StoreSettings settings;
    private final JobLedger ledger = new JobLedger();

    Kills(Testbed testbed, Path directory, StoreSettings settings) {
      this.testbed = testbed;
      this.directory = directory;
      this.settings = settings;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      Path store = directory.resolve("store");
      ledger.confirm(runUntilKilled(store, random));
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

    private List<Event> runUntilKilled(Path store, SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      Launcher workers =
          testbed
              .product()
              .launcher(List.of(), QueueWorkersMain.class, store.toString(), settings.format());
      try (StoreProcess child = StoreProcess.start(workers)) {
        boolean alive = child.await(Event.Type.CONFIRMED, 1 + random.nextInt(600));
        LockSupport.parkNanos(random.nextInt(2_000_000));
        child.kill();
        List<Event> events = child.takeEvents();
        Verdicts.requireHealthy(events);
        if (!alive) {
          throw Verdicts.abort(events);
        }
        return events;
      }
    }

    /** Checks the store as the kill left it, and again after its remaining jobs are done. */
    private void examine(Path copy) throws BadRoundException {
      try (MessageStore store = LevelDbMessageStore.openExisting(copy, settings.options())) {
        ledger.requireExactlyOnce(store, List.of(JOBS));
        JobLedger.drain(store, JOBS);
        ledger.requireExactlyOnce(store, List.of(JOBS));
      }
      JobLedger.requireConsistent(copy);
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
