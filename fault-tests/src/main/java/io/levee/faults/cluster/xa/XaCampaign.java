package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.CampaignFailure;
import io.levee.faults.cluster.ClusterCampaign;
import io.levee.faults.cluster.load.DuplicatesToDeadLetters;
import io.levee.faults.xa.Coordinator;
import io.levee.faults.xa.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Goes through the kill points in order, starting at the seed modulo their number. Narayana's
 * settings are static, so the campaign can run only once in a JVM.
 */
public final class XaCampaign implements ClusterCampaign {

  private static final List<KillPoint> POINTS = KillPoint.all();

  @Override
  public String name() {
    return "xa";
  }

  @Override
  public int fullRounds() {
    return POINTS.size();
  }

  @Override
  public String run(Run run) throws Exception {
    Path log = run.directory().resolve("narayana");
    Coordinator.open(log);
    Database database = new Database(run.directory());
    database.create();
    try (BrokerCluster cluster =
        BrokerCluster.in(run.directory())
            .adapter("electionTimeoutMillis", 3_000)
            .customizer(DuplicatesToDeadLetters.class)
            .build()) {
      cluster.start();
      XaRecovery recovery = new XaRecovery(cluster, database, log);
      try {
        return rounds(run, cluster, database, recovery);
      } finally {
        recovery.terminate();
      }
    }
  }

  private static String rounds(
      Run run, BrokerCluster cluster, Database database, XaRecovery recovery) throws Exception {
    SplittableRandom random = new SplittableRandom(run.seed());
    List<Attempt.Outcome> outcomes = new ArrayList<>();
    List<KillPoint> failed = new ArrayList<>();
    for (int number = 0; number < run.rounds(); number++) {
      int index = Math.floorMod(run.seed() + number, POINTS.size());
      KillPoint point = POINTS.get(index);
      XaRound round = new XaRound(cluster, database, recovery, point, number);
      List<String> faults = round.run(random);
      outcomes.addAll(round.outcomes());
      run.out().printf("  %2d %s: %s%n", index, point, round.outcomes());
      faults.forEach(fault -> run.out().println("     FAILED: " + fault));
      if (!faults.isEmpty()) {
        failed.add(point);
      }
    }
    if (!failed.isEmpty()) {
      throw new CampaignFailure("The resources disagree or stay in doubt at " + failed);
    }
    cluster.verify();
    return "kills=%d transactions=%d committed=%d rolled-back=%d one-phase-unknown=%d"
        .formatted(
            run.rounds(),
            outcomes.size(),
            Collections.frequency(outcomes, Attempt.Outcome.COMMITTED),
            Collections.frequency(outcomes, Attempt.Outcome.ROLLED_BACK),
            Collections.frequency(outcomes, Attempt.Outcome.UNKNOWN));
  }
}
