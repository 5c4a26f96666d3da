package io.levee.faults.store.backup;

import io.levee.engine.EngineException;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.StoreProcess;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.system.Directories;
import io.levee.leveldb.StoreBackup;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Backs up a store under transactional and XA load, again and again into one directory. Every
 * backup is restored and compared with what was confirmed before it began.
 */
public final class BackupCampaign implements Campaign {

  @Override
  public String name() {
    return "backup";
  }

  @Override
  public int fullRounds() {
    return 50;
  }

  @Override
  public int maxSeriesLength() {
    return 10;
  }

  @Override
  public int variants() {
    return 1;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    return new Backups(testbed, StoreSettings.random(random));
  }

  private static final class Backups implements Series {
    private final BackupOracle oracle = new BackupOracle();
    private final StoreSettings settings;
    private final Path root;
    private final Path store;
    private final Path backup;
    private final Path restored;
    private final StoreProcess child;
    private int rounds;

    Backups(Testbed testbed, StoreSettings settings) throws IOException {
      this.settings = settings;
      root = testbed.newDirectory();
      store = root.resolve("live");
      backup = root.resolve("backup");
      restored = root.resolve("restored");
      child =
          StoreProcess.start(
              testbed
                  .product()
                  .launcher(List.of(), BackupWorkload.class, store.toString(), settings.format()));
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      await(Event.Type.CONFIRMED, 50 + random.nextInt(1_000));
      List<Event> confirmed = child.takeEvents();
      Verdicts.requireNoError(confirmed);
      oracle.note(confirmed);
      boolean ownProcess = rounds++ % 3 == 1;
      try {
        if (ownProcess) {
          child.send(backup.toString());
          await(Event.Type.DONE, 1);
        } else {
          StoreBackup.create(store, backup, ProgressListener.NONE);
        }
        Directories.delete(restored);
        StoreBackup.restore(backup, restored);
        boolean inDoubt = oracle.judge(restored, settings.withoutHousekeeping().options());
        return (ownProcess ? "own-process" : "other-process") + (inDoubt ? "-in-doubt" : "");
      } catch (StoreException | EngineException e) {
        throw new BadRoundException("FAILED", e.toString());
      }
    }

    private void await(Event.Type type, int count) throws InterruptedException, BadRoundException {
      if (!child.await(type, count)) {
        List<Event> events = child.takeEvents();
        Verdicts.requireNoError(events);
        throw Verdicts.abort(events);
      }
    }

    @Override
    public void keep(Path target) throws IOException {
      child.kill();
      Directories.copy(root, target.resolve("directories"));
    }

    @Override
    public void close() throws IOException {
      child.close();
      Directories.delete(root);
    }
  }
}
