package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.harness.Run;
import io.levee.faults.xa.Coordinator;
import io.levee.faults.xa.Database;
import io.levee.system.ClusterFailure;
import io.levee.system.Setups;
import io.levee.system.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Goes through the kills in order, starting at the seed modulo their number. Narayana's settings
 * are static, so the campaign can run only once in a JVM.
 */
public final class XaCampaign implements ClusterCampaign {

  private static final List<List<KillPoint>> KILLS = KillPoint.byKill();

  @Override
  public String name() {
    return "xa";
  }

  @Override
  public int fullRounds() {
    return KILLS.size();
  }

  @Override
  public String run(Run run) throws Exception {
    Path log = run.directory().resolve("narayana");
    Coordinator.open(log);
    Database database = new Database(run.directory());
    database.create();
    try (TestCluster cluster =
        TestCluster.in(run.directory())
            .adapter("electionTimeoutMillis", 3_000)
            .with(Setups.DUPLICATES_TO_DEAD_LETTERS)
            .build()) {
      cluster.launch();
      XaRecovery recovery = new XaRecovery(cluster, database, log);
      try {
        return rounds(run, cluster, database, recovery);
      } finally {
        recovery.terminate();
      }
    }
  }

  private static String rounds(Run run, TestCluster cluster, Database database, XaRecovery recovery)
      throws Exception {
    SplittableRandom random = new SplittableRandom(run.seed());
    List<Attempt.Outcome> outcomes = new ArrayList<>();
    List<String> faults = new ArrayList<>();
    int mostAttempts = 0;
    for (int number = 0; number < run.rounds(); number++) {
      int index = Math.floorMod(run.seed() + number, KILLS.size());
      XaRound round = new XaRound(cluster, database, recovery, KILLS.get(index), number);
      List<String> found = round.run(random);
      for (KillPoint point : KILLS.get(index)) {
        outcomes.addAll(round.outcomes(point));
        run.out().printf("  %2d %s: %s%n", index, point, round.outcomes(point));
      }
      found.forEach(fault -> run.out().println("     FAILED: " + fault));
      faults.addAll(found);
      mostAttempts = Math.max(mostAttempts, round.mostAttempts());
    }
    if (!faults.isEmpty()) {
      throw new ClusterFailure(String.join("\n", faults));
    }
    cluster.verify();
    return "kills=%d transactions=%d committed=%d rolled-back=%d one-phase-unknown=%d most-attempts=%d"
        .formatted(
            run.rounds(),
            outcomes.size(),
            Collections.frequency(outcomes, Attempt.Outcome.COMMITTED),
            Collections.frequency(outcomes, Attempt.Outcome.ROLLED_BACK),
            Collections.frequency(outcomes, Attempt.Outcome.UNKNOWN),
            mostAttempts);
  }
}
