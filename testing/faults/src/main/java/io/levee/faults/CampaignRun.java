package io.levee.faults;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.store.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the rounds of one campaign in parallel series and counts their outcomes. */
final class CampaignRun {

  private final Testbed testbed;
  private final Arguments arguments;
  private final Campaign campaign;
  private final int rounds;
  private final PrintStream out;
  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
  private final AtomicInteger badRounds = new AtomicInteger();

  CampaignRun(
      Testbed testbed, Arguments arguments, Campaign campaign, int rounds, PrintStream out) {
    this.testbed = testbed;
    this.arguments = arguments;
    this.campaign = campaign;
    this.rounds = rounds;
    this.out = out;
  }

  /** Prints each bad round, and the summary line at the end. */
  void run() throws IOException, InterruptedException {
    long start = System.nanoTime();
    ExecutorService pool =
        Executors.newFixedThreadPool(arguments.jobs() * campaign.threadsPerJob());
    try {
      for (Future<Void> series : pool.invokeAll(plan())) {
        series.get();
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } finally {
      // Each series must get to end its processes and unmount its file system.
      pool.shutdownNow();
      pool.awaitTermination(1, TimeUnit.MINUTES);
      out.println(summary(Duration.ofNanos(System.nanoTime() - start)));
      campaign.finish().forEach(out::println);
    }
  }

  boolean hasBadRounds() {
    return badRounds.get() > 0;
  }

  private List<Callable<Void>> plan() {
    int length = Math.max(1, Math.min(campaign.maxSeriesLength(), rounds / campaign.variants()));
    if (arguments.round().isPresent()) {
      int round = arguments.round().getAsInt();
      int first = campaign.isCumulative() ? round - round % length : round;
      return List.of(series(round / length, first, round + 1));
    }
    List<Callable<Void>> plan = new ArrayList<>();
    for (int first = arguments.from(); first < rounds; first += length - first % length) {
      plan.add(series(first / length, first, Math.min(rounds, first + length - first % length)));
    }
    return plan;
  }

  private Callable<Void> series(int number, int first, int end) {
    return () -> {
      int round = first;
      while (round < end) {
        try (Campaign.Series series = campaign.start(testbed, number, random(-1 - number))) {
          // After a bad round the remaining ones need a new store.
          boolean usable = true;
          while (round < end && usable) {
            usable = runRound(series, round++) || !campaign.isCumulative();
          }
        }
      }
      return null;
    };
  }

  private boolean runRound(Campaign.Series series, int round)
      throws IOException, InterruptedException {
    try {
      outcomes.merge(series.run(random(round)), 1, Integer::sum);
      return true;
    } catch (BadRoundException e) {
      outcomes.merge(e.outcome(), 1, Integer::sum);
      badRounds.incrementAndGet();
      report(series, round, e);
      return false;
    }
  }

  private void report(Campaign.Series series, int round, BadRoundException failure)
      throws IOException {
    String name = campaign.name() + "-seed-" + arguments.seed() + "-round-" + round + "-";
    Path kept = Files.createTempDirectory(Files.createDirectories(arguments.keep()), name);
    String report =
        "%s round %d: %s: %s%n  kept:  %s%n  rerun: %s%n"
            .formatted(
                campaign.name(),
                round,
                failure.outcome(),
                failure.getMessage(),
                kept,
                arguments.rerunCommand(campaign, rounds, round));
    out.print(report);
    Files.writeString(kept.resolve("report.txt"), report);
    series.keep(kept);
  }

  private SplittableRandom random(int index) {
    long base = new SplittableRandom(arguments.seed() ^ campaign.name().hashCode()).nextLong();
    return new SplittableRandom(base + index).split();
  }

  private String summary(Duration elapsed) {
    StringBuilder counts = new StringBuilder();
    outcomes.forEach((outcome, count) -> counts.append(' ').append(outcome + "=" + count));
    int done = outcomes.values().stream().mapToInt(Integer::intValue).sum();
    return "%s: %d rounds, %d bad, %d s:%s"
        .formatted(campaign.name(), done, badRounds.get(), elapsed.toSeconds(), counts);
  }
}
