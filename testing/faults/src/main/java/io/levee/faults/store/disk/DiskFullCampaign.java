package io.levee.faults.store.disk;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Ledger;
import io.levee.faults.store.StoreProcess;
import io.levee.faults.store.StoreSeries;
import io.levee.faults.store.StoreUnderTest;
import io.levee.faults.store.Testbed;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.StoreSettings;
import io.levee.faults.store.child.Workload;
import io.levee.faults.system.Prerequisites;
import io.levee.faults.system.ScratchFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** Fills a small file system from outside while the store commits, then frees the space. */
public final class DiskFullCampaign implements Campaign {

  private static final long DISK_BYTES = 64 << 20;
  private static final long RESERVE_BYTES = 16 << 20;
  private static final int BLOCK_BYTES = 4 << 10;

  @Override
  public String name() {
    return "disk-full";
  }

  @Override
  public int fullRounds() {
    return 60;
  }

  @Override
  public int maxSeriesLength() {
    return 5;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    Prerequisites.requireRoot("mkfs.ext4");
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    Path directory = testbed.newDirectory();
    ScratchFileSystem disk =
        ScratchFileSystem.create(number % 2 == 0 ? "tmpfs" : "ext4", DISK_BYTES, directory);
    StoreSettings settings = StoreSettings.random(random).withReserve(RESERVE_BYTES);
    StoreUnderTest store =
        new StoreUnderTest(testbed, disk.resolve("store"), settings, Ledger.Guarantee.ALL);
    return new Fills(store, directory, disk);
  }

  private static final class Fills extends StoreSeries {
    private final ScratchFileSystem disk;

    Fills(StoreUnderTest store, Path directory, ScratchFileSystem disk) {
      super(store, directory);
      this.disk = disk;
    }

    @Override
    public String run(SplittableRandom random)
        throws IOException, InterruptedException, BadRoundException {
      StoreProcess child = store().start(Workload.endless(random.nextLong()));
      if (!child.await(Event.Type.CONFIRMED, random.nextInt(20, 400))) {
        store().finishHealthy(); // throws with the reason why the process ended
      }
      keepFull(random);
      // The workload ends by itself if the store has failed.
      child.await(Event.Type.CONFIRMED, child.count(Event.Type.CONFIRMED) + 50);
      child.closeInput();
      int status = child.awaitExit();

      List<Event> events = store().finish();
      boolean sigbus = events.stream().anyMatch(event -> event.text().contains("SIGBUS"));
      if (!sigbus) {
        Verdicts.requireNoError(events);
        if (status != 0) {
          throw Verdicts.abort(events);
        }
      }
      Verdicts.requireTimelyAnswers(events);
      store().record(events);
      store().verify();
      if (sigbus) {
        return "sigbus";
      }
      if (Event.any(events, Event.Type.FAILED)) {
        return "fail-stop";
      }
      return Event.any(events, Event.Type.REJECTED) ? "rejected-then-resumed" : "unaffected";
    }

    private void keepFull(SplittableRandom random) throws IOException, InterruptedException {
      Path filler = disk.resolve("filler");
      // Small writes give the store time to notice; large ones take the reserve at once.
      ScratchFileSystem.fill(filler, random.nextBoolean() ? BLOCK_BYTES : 16 << 20);
      for (int left = random.nextInt(10, 60); left > 0; left--) {
        ScratchFileSystem.fill(filler, BLOCK_BYTES); // takes what the store has freed
        Thread.sleep(10);
      }
      Files.delete(filler);
    }

    @Override
    protected void release() throws IOException {
      disk.unmount();
    }
  }
}
