package io.levee.faults.jobs;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Round;
import java.util.Set;

/** Ends the process of the {@link Jobs} after a random number of them. */
public enum JobFault implements Fault<JobHost> {
  KILL,
  POWER_CUT;

  @Override
  public Heal inject(Round<? extends JobHost> round) throws Exception {
    round.run().workload(Jobs.class).work(round.random());
    if (this == KILL) {
      round.topology().kill();
    } else {
      round.topology().cutPower();
    }
    return Heal.NONE;
  }

  @Override
  public Set<Need> needs() {
    return this == KILL ? Set.of() : Set.of(Need.DISKS);
  }
}
