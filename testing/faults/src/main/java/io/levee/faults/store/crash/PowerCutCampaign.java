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
import io.levee.faults.system.Prerequisites;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.faults.system.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Shuts down ext4 and XFS under a store, which discards all that was not synced. This cannot
 * simulate a disk that ignores a flush. Half of the cuts during commits hit a {@link SlowDisk}.
 */
public final class PowerCutCampaign implements Campaign {

  private static final long IMAGE_BYTES = 512 << 20;

  private final OpenWatcher recoveries = new OpenWatcher();

  @Override
  public String name() {
    return "power-cut";
  }

  @Override
  public int fullRounds() {
    return 200;
  }

  @Override
  public int maxSeriesLength() {
    return 10;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    Prerequisites.requireRoot("mkfs.ext4", "mkfs.xfs", "xfs_io");
    SlowDisk.checkPrerequisites();
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    String type = number % 2 == 0 ? "ext4" : "xfs";
    Path directory = testbed.newDirectory();
    ScratchFileSystem disk = ScratchFileSystem.create(type, IMAGE_BYTES, directory);
    StoreUnderTest store =
        new StoreUnderTest(
            testbed, disk.resolve("store"), StoreSettings.random(random), Ledger.Guarantee.SYNCED);
    return new Cuts(testbed, store, directory, disk, type);
  }

  private final class Cuts extends StoreSeries {
    private final ScratchFileSystem disk;
    private final String type;
    private final Testbed testbed;
    private final SlowDisk slowDisk;

    Cuts(Testbed testbed, StoreUnderTest store, Path directory, ScratchFileSystem disk, String type)
        throws IOException {
      super(store, directory);
      this.testbed = testbed;
      this.slowDisk = new SlowDisk(directory);
      this.disk = disk;
      this.type = type;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      String moment = "in-commits";
      if (random.nextInt(6) == 0) {
        moment = recoveries.interruptOpen(store(), random, this::cut) ? "in-open" : "after-open";
      } else {
        Workload workload = Workload.endless(random.nextLong());
        boolean slow = random.nextBoolean();
        List<String> wrapper = slow ? slowDisk.wrapper(SlowDisk.NO_FAILURE) : List.of();
        StoreProcess child = store().start(testbed.product(), wrapper, List.of(), workload);
        if (child.await(Event.Type.CONFIRMED, Workload.commitsBeforeFault(random))) {
          cut(child);
        }
        store().finishHealthy();
        moment = slow ? slowDisk.label() : moment;
      }
      disk.restorePower();
      store().verify();
      return type + "-" + moment;
    }

    private void cut(StoreProcess child) throws IOException, InterruptedException {
      child.suspend();
      disk.cutPower();
    }

    @Override
    public void keep(Path target) throws IOException {
      store().finish();
      disk.unmount(); // it may be shut down
      disk.mount();
      super.keep(target);
    }

    @Override
    protected void release() throws IOException {
      disk.unmount();
    }
  }
}
