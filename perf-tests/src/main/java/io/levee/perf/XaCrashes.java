package io.levee.perf;

import io.levee.faults.xa.Rig;
import io.levee.faults.xa.XaCrashCampaign;
import java.util.List;
import java.util.Random;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/**
 * The command line of {@link XaCrashCampaign}. No field or signature names a type of
 * testing/faults, because the compatibility gate reflects on this class without that module.
 */
@Command(
    name = "xa-crashes",
    description = "Halts processes at each step of two-phase commit and checks the recovery.")
final class XaCrashes extends Scenario {

  enum Rigs {
    STORE,
    BROKER,
    ALL
  }

  @Option(names = "--rounds", description = "Rounds on each rig.", defaultValue = "1000")
  private int rounds;

  @Option(
      names = "--seed",
      description = "Seed of the first round. Default: random.",
      showDefaultValue = Visibility.NEVER)
  private long seed = new Random().nextInt(1_000_000);

  @Option(
      names = "--rig",
      description = "store: the embedded store. broker: ActiveMQ on Levee. all: both.",
      defaultValue = "all")
  private Rigs rig;

  @Option(
      names = "--stride",
      description = "Seed increment per round. 1 visits every crash point.",
      defaultValue = "1")
  private int stride;

  @Option(names = "--at-once", description = "Rounds that run in parallel.", defaultValue = "2")
  private int atOnce;

  @Override
  void measure(Workplace workplace) throws Exception {
    List<Rig> rigs =
        switch (rig) {
          case STORE -> List.of(Rig.STORE);
          case BROKER -> List.of(Rig.BROKER);
          case ALL -> List.of(Rig.STORE, Rig.BROKER);
        };
    long begin = System.nanoTime();
    int failed =
        new XaCrashCampaign(rigs, workplace.fresh("rounds"), directory(), System.out)
            .run(seed, stride, rounds, atOnce);
    int total = rounds * rigs.size();
    metric("xa_crash_rounds", total, "rounds");
    metric("xa_crash_round", (System.nanoTime() - begin) / 1e9 / total, "s each");
    atMost("xa_crash_rounds_failed", failed, 0, "rounds");
  }
}
