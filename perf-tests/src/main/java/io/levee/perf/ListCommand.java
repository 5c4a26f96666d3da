package io.levee.perf;

import io.levee.perf.contest.Suites;
import io.levee.perf.contest.Trial;
import io.levee.perf.contest.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Lists the workloads. */
@Command(
    name = "list",
    description = "Lists the workloads and suites, with their peers and estimated durations.")
final class ListCommand implements Callable<Integer> {

  @Override
  public Integer call() throws IOException {
    for (String name : Workload.names()) {
      Workload workload = Workload.named(name);
      String duration = RunCommand.told(workload.duration());
      System.out.printf("%-20s %s (%s)%n", name, workload.title(), duration);
      for (Trial trial : workload.trials()) {
        System.out.printf("%22s%s: %s%n", "", trial.name(), String.join(", ", trial.contestants()));
      }
    }
    for (Map.Entry<String, List<String>> suite : Suites.all().entrySet()) {
      Duration all = Duration.ZERO;
      for (String name : suite.getValue()) {
        all = all.plus(Workload.named(name).duration());
      }
      String names = String.join(", ", suite.getValue());
      System.out.printf("%-20s suite of %s (%s)%n", suite.getKey(), names, RunCommand.told(all));
    }
    return 0;
  }
}
