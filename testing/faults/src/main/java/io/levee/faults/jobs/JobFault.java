package io.levee.faults.jobs;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import io.levee.faults.system.Child;
import java.util.Set;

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
