package io.levee.faults;

import static io.levee.faults.QueueWorkersMain.COUNTS;
import static io.levee.faults.QueueWorkersMain.FAILED;
import static io.levee.faults.QueueWorkersMain.JOBS;
import static io.levee.faults.QueueWorkersMain.RESULTS;
import static io.levee.faults.QueueWorkersMain.SENT;

import io.levee.engine.Engine;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills a process with queue workers, again and again on one store. After each kill, every job must
 * be waiting, dead-lettered or done, and have had its effect once if it is done and otherwise
 * never.
 */
final class WorkerKillCampaign implements Campaign {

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
    private final BitSet confirmed = new BitSet();

    Kills(Testbed testbed, Path directory, StoreSettings settings) {
      this.testbed = testbed;
      this.directory = directory;
      this.settings = settings;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      Path store = directory.resolve("store");
      for (Event event : runUntilKilled(store, random)) {
        if (event.type() == Event.Type.CONFIRMED) {
          int job = Integer.parseInt(event.words().get(0));
          require(!confirmed.get(job), "DUPLICATED", job, "was committed twice");
          confirmed.set(job);
        }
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
        requireExactlyOnce(store);
        QueueConsumer.start(store, JOBS, 4, QueueWorkersMain::applyEffect).drain();
        long left = store.find(JOBS).orElseThrow().messageCount();
        if (left > 0) {
          throw new BadRoundException("STUCK", left + " jobs cannot be consumed after the restart");
        }
        requireExactlyOnce(store);
      }
      try (Engine engine = LevelDbEngine.openExisting(copy, EngineOptions.defaults()).engine()) {
        List<String> faults = StoreCheck.faults(engine);
        if (!faults.isEmpty()) {
          throw new BadRoundException("INCONSISTENT", faults.get(0));
        }
      }
    }

    private void requireExactlyOnce(MessageStore store) throws BadRoundException {
      int sent = count(store, SENT);
      BitSet found = new BitSet();
      BitSet done = new BitSet();
      for (Destination place : List.of(JOBS, FAILED, RESULTS)) {
        for (StoredMessage message : messages(store, place)) {
          int job = QueueWorkersMain.number(message.header());
          require(job < sent, "RESURRECTED", job, "was never sent");
          require(!found.get(job), "DUPLICATED", job, "is also in " + place);
          require(!place.equals(RESULTS) || message.bodySize() == 0, "ALTERED", job, "was altered");
          found.set(job);
          done.set(job, place.equals(RESULTS));
        }
      }
      for (int job = 0; job < Math.max(sent, confirmed.length()); job++) {
        int effects = count(store, QueueWorkersMain.key(job));
        require(found.get(job), "LOST", job, "is nowhere");
        require(done.get(job) || !confirmed.get(job), "LOST", job, "was confirmed but is not done");
        require(effects == (done.get(job) ? 1 : 0), "TORN", job, "has " + effects + " effects");
      }
    }

    private static int count(MessageStore store, Bytes key) {
      return store.collections().get(COUNTS, key).map(QueueWorkersMain::number).orElse(0);
    }

    private static List<StoredMessage> messages(MessageStore store, Destination place) {
      List<StoredMessage> all = new ArrayList<>();
      Page<StoredMessage> page;
      do {
        long after = all.isEmpty() ? 0 : all.get(all.size() - 1).position().sequence();
        page = store.browse(place, PageRequest.after(after, 10_000));
        all.addAll(page.items());
      } while (page.more());
      return all;
    }

    private static void require(boolean holds, String outcome, int job, String otherwise)
        throws BadRoundException {
      if (!holds) {
        throw new BadRoundException(outcome, "job " + job + " " + otherwise);
      }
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
