package io.levee.faults.store.crash;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Ledger;
import io.levee.faults.store.StoreProcess;
import io.levee.faults.store.StoreSeries;
import io.levee.faults.store.StoreUnderTest;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.store.child.Workload;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/** Sends SIGKILL during commits, recovery and migration. */
public final class KillCampaign implements Campaign {

  private final OpenWatcher recoveries = new OpenWatcher();
  private final OpenWatcher migrations = new OpenWatcher();

  @Override
  public String name() {
    return "kill";
  }

  @Override
  public int fullRounds() {
    return 1_000;
  }

  @Override
  public int maxSeriesLength() {
    return 12;
  }

  @Override
  public int variants() {
    return 5;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    boolean migrate =
        number % 3 == 1 && (testbed.baseline().isPresent() || testbed.fixtures().isPresent());
    StoreSettings settings = StoreSettings.random(random);
    if (migrate && testbed.baseline().isEmpty()) {
      settings = settings.withoutHousekeeping(); // it would expire recorded messages
    }
    Path directory = testbed.newDirectory();
    StoreUnderTest store =
        new StoreUnderTest(testbed, directory.resolve("store"), settings, Ledger.Guarantee.ALL);
    return migrate
        ? new MigrationKills(testbed, store, directory, number / 3)
        : new Kills(store, directory);
  }

  private static String killWhileCommitting(StoreUnderTest store, SplittableRandom random)
      throws IOException, InterruptedException, BadRoundException {
    StoreProcess child = store.start(Workload.endless(random.nextLong()));
    child.await(Event.Type.CONFIRMED, Workload.commitsBeforeFault(random));
    LockSupport.parkNanos(random.nextInt(2_000_000));
    store.finishHealthy();
    store.verify();
    return "in-commits";
  }

  private final class Kills extends StoreSeries {
    private boolean written;

    Kills(StoreUnderTest store, Path directory) {
      super(store, directory);
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      if (random.nextInt(100) >= (written ? 40 : 15)) {
        written = true;
        return killWhileCommitting(store(), random);
      }
      boolean inside = recoveries.interruptOpen(store(), random, StoreProcess::kill);
      store().verify();
      if (!inside) {
        return "after-open";
      }
      return written ? "in-recovery" : "in-creation";
    }
  }

  private final class MigrationKills extends StoreSeries {
    private final Testbed testbed;
    private final Path original;
    private final int variant;
    private Optional<Ledger> originalLedger = Optional.empty();
    private boolean interrupted;

    MigrationKills(Testbed testbed, StoreUnderTest store, Path directory, int variant) {
      super(store, directory);
      this.testbed = testbed;
      this.original = directory.resolve("format-1");
      this.variant = variant;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      if (originalLedger.isEmpty()) {
        originalLedger = Optional.of(createOriginal(random));
      } else if (testbed.baseline().isPresent() && interrupted && random.nextInt(4) == 0) {
        interrupted = false;
        return killWhileCommitting(store(), random);
      }
      // Half of the interrupted migrations are resumed and interrupted again.
      boolean resumed = interrupted && random.nextBoolean();
      if (!resumed) {
        store().restore(original, originalLedger.orElseThrow());
      }
      interrupted = migrations.interruptOpen(store(), random, StoreProcess::kill);
      store().verify();
      if (!interrupted) {
        return "after-open";
      }
      return resumed ? "in-resumed-migration" : "in-migration";
    }

    private Ledger createOriginal(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      boolean closed = variant % 2 == 1;
      if (testbed.baseline().isPresent()) {
        // Many stragglers, so that value files remain.
        Workload workload = new Workload(random.nextLong(), random.nextInt(50, 150), 40, closed);
        store().populate(testbed.baseline().orElseThrow(), workload);
        Directories.copy(store().directory(), original);
        return store().copyLedger();
      }
      String archive = closed ? "library-closed.zip" : "library-killed.zip";
      Directories.unzip(testbed.fixtures().orElseThrow().resolve(archive), original);
      return Ledger.expecting(store().readCopy(original));
    }
  }
}
