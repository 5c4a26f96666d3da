package io.levee.faults.spring;

import io.levee.faults.Command;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Options;
import java.io.IOException;
import java.util.List;

/** The rows of the table of campaigns that run the example service. */
final class ServiceCampaigns {
  private ServiceCampaigns() {}

  public static void main(String[] arguments) throws IOException {
    Command.runAndExit(List.of(service(), backlog()), arguments);
  }

  private static Campaign<Database> service() {
    String summary = "three instances of the example service and their database through faults";
    return row("spring-service", 20, summary, run -> new Database(run))
        .workload(Instances::new)
        .faults(ServiceFault.inProportion())
        .shuffled()
        .plan(ServiceFault::plan);
  }

  private static Campaign<Database> backlog() {
    String summary = "what a million delayed jobs cost the database, and their takeover";
    return row("spring-backlog", 1, summary, ServerStatistics::database)
        .workload(Backlog::new)
        .faults(Backlog.Takeover.KILL_OWNER)
        .series(1, 1, 1)
        .options(Backlog.JOBS, Backlog.STALE, Options.JOBS.withFallback(1));
  }

  private static Campaign<Database> row(
      String name, int rounds, String summary, Campaign.TopologyFactory<Database> database) {
    return new Campaign<>(name, rounds, summary, database)
        .needs(Database::requireInstalled)
        .options(Database.TYPE);
  }
}
