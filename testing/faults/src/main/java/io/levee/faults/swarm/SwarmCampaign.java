package io.levee.faults.swarm;

import io.levee.faults.store.Campaign;
import io.levee.faults.store.Testbed;
import io.levee.faults.swarm.Plan.Fault;
import io.levee.faults.system.Directories;
import io.levee.faults.system.IoFault;
import io.levee.faults.system.Prerequisites;
import io.levee.faults.system.ScratchFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Each round draws options, a workload, an age and two or three faults from its own seed. */
public class SwarmCampaign implements Campaign {

  private interface Probe {
    void run() throws IOException;
  }

  private final Tally tally = new Tally();

  /** The faults that this machine cannot inject, with the reasons. */
  private final Map<Fault, String> unavailable = new EnumMap<>(Fault.class);

  private final Class<?> childMain;
  private ChildPool pool;

  public SwarmCampaign() {
    this(SwarmMain.class);
  }

  SwarmCampaign(Class<?> childMain) {
    this.childMain = childMain;
  }

  @Override
  public String name() {
    return "swarm";
  }

  @Override
  public int fullRounds() {
    return 3_000;
  }

  @Override
  public int maxSeriesLength() {
    return 1;
  }

  @Override
  public boolean isCumulative() {
    return false;
  }

  /** Seeds often wait for the store's timers. */
  @Override
  public int threadsPerJob() {
    return 6;
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    return newSeedRun(testbed);
  }

  final SeedRun newSeedRun(Testbed testbed) throws IOException {
    return new SeedRun(prepare(testbed), tally, unavailable.keySet(), testbed.newMemoryDirectory());
  }

  private synchronized ChildPool prepare(Testbed testbed) throws IOException {
    if (pool == null) {
      probe(Fault.IO_ERROR, IoFault::checkPrerequisites);
      probe(Fault.DISK_FULL, () -> mount(testbed, "tmpfs"));
      probe(Fault.POWER_CUT, () -> mount(testbed, "ext4", "mkfs.ext4", "mkfs.xfs", "xfs_io"));
      pool = new ChildPool(testbed.product(), childMain, testbed.newMemoryDirectory());
    }
    return pool;
  }

  private void probe(Fault fault, Probe probe) {
    try {
      probe.run();
    } catch (IOException e) {
      unavailable.put(fault, e.getMessage());
    }
  }

  /** Root in a container may still be unable to mount. */
  private static void mount(Testbed testbed, String type, String... programs) throws IOException {
    Prerequisites.requireRoot(programs);
    Path directory = testbed.newMemoryDirectory();
    ScratchFileSystem.create(type, 16 << 20, directory).unmount();
    Directories.delete(directory);
  }

  @Override
  public synchronized List<String> finish() {
    if (pool != null) {
      pool.close();
      pool = null;
    }
    List<String> lines = new ArrayList<>(tally.lines());
    unavailable.forEach((fault, reason) -> lines.add("  no " + fault + ": " + reason));
    return lines;
  }
}
