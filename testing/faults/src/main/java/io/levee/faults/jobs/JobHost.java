package io.levee.faults.jobs;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Topology;
import io.levee.faults.system.Child;
import io.levee.faults.system.ScratchFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** The disk of an embedded store. */
public final class JobHost implements Topology {
  private static final long IMAGE_BYTES = 512 << 20;

  private final Run run;
  final Optional<ScratchFileSystem> disk;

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

  @Override
  public void close() throws IOException {

    if (disk.isPresent()) {
      disk.get().unmount();
    }
  }

  /** Ends the process of the {@link Jobs} after a random number of them. */
  public enum JobFault implements Fault<JobHost> {
    KILL,
    POWER_CUT;

    @Override
    public Heal inject(Round<? extends JobHost> round) throws Exception {
      Child process = round.run().workload(Jobs.class).work(round.random());
      if (this == KILL) {
        process.close();
      } else {
        round.topology().disk.orElseThrow().cutPower(process.handle(), process::close);
      }
      return Heal.NONE;
    }

    @Override
    public Set<Need> needs() {
      return this == KILL ? Set.of() : Set.of(Need.DISKS);
    }
  }
}
