package io.levee.faults.jobs;

import io.levee.faults.harness.Need;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.system.Child;
import io.levee.faults.system.ScratchFileSystem;
import io.levee.testkit.process.Launcher;
import io.levee.testkit.process.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The machine of an embedded store: its disk, and one process at a time. */
public final class JobHost implements Topology {
  private static final long IMAGE_BYTES = 512 << 20;

  private final Run run;
  private final Optional<ScratchFileSystem> disk;
  private Child process;

  /** If a fault needs a disk, the series take turns on ext4 and XFS. */
  public JobHost(Run run) throws IOException {
    this.run = run;
    String type = run.number() % 2 == 0 ? "ext4" : "xfs";
    disk =
        run.needs(Need.DISKS)
            ? Optional.of(ScratchFileSystem.create(type, IMAGE_BYTES, run.directory()))
            : Optional.empty();
  }

  Path store() {
    return disk.map(mounted -> mounted.resolve("store")).orElse(run.directory().resolve("store"));
  }

  Child launch(Launcher launcher, Predicate<String> listener) throws IOException {
    process = new Child(launcher, run.directory().resolve("process.log"), listener);
    return process;
  }

  void kill() {
    process.close();
  }

  /** Ends the process, and discards all that was not synced. */
  void cutPower() throws IOException, InterruptedException {
    try {
      Signals.suspend(List.of(process.handle()));
    } catch (IOException e) {
      if (process.handle().isAlive()) { // otherwise a job has just ended it
        throw e;
      }
    }
    disk.orElseThrow().cutPower();
    kill();
    disk.orElseThrow().restorePower();
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      kill();
    }
    if (disk.isPresent()) {
      disk.get().unmount();
    }
  }
}
