package io.levee.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * Shuts down ext4 and XFS under a store, which discards all that was not synced. This cannot
 * simulate a disk that ignores a flush.
 */
final class PowerCutCampaign implements Campaign {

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
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    String type = number % 2 == 0 ? "ext4" : "xfs";
    Path directory = testbed.newDirectory();
    ScratchFileSystem disk = ScratchFileSystem.create(type, IMAGE_BYTES, directory);
    StoreUnderTest store =
        new StoreUnderTest(
            testbed, disk.resolve("store"), StoreSettings.random(random), Ledger.Guarantee.SYNCED);
    return new Cuts(store, directory, disk, type);
  }

  private final class Cuts extends StoreSeries {
    private final ScratchFileSystem disk;
    private final String type;

    Cuts(StoreUnderTest store, Path directory, ScratchFileSystem disk, String type) {
      super(store, directory);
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
        StoreProcess child = store().start(Workload.endless(random.nextLong()));
        if (child.await(Event.Type.CONFIRMED, Workload.commitsBeforeFault(random))) {
          cut(child);
        }
        store().finishHealthy();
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
    void release() throws IOException {
      disk.unmount();
    }
  }
}
