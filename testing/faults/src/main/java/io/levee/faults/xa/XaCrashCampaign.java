package io.levee.faults.xa;

import io.levee.faults.check.Delivery;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Runner;
import io.levee.faults.history.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Runs {@code xa-crashes} for {@code levee perf}: prints a line for each round, and keeps the files
 * of failed ones. A round's seed selects its crash point.
 */
public final class XaCrashCampaign {

  private static final List<CrashPoint> POINTS = List.of(CrashPoint.values());

  private final List<Rig> rigs;
  private final Path work;
  private final Path kept;
  private final PrintStream out;

  /**
   * Prepares a campaign.
   *
   * @param work holds the files of running rounds
   * @param kept receives the files of failed rounds; on the same file system as {@code work}
   */
  public XaCrashCampaign(List<Rig> rigs, Path work, Path kept, PrintStream out) {
    this.rigs = List.copyOf(rigs);
    this.work = work;
    this.kept = kept;
    this.out = out;
  }

  /** Returns the campaign's row. Each round is a series, whose plan comes from {@code plans}. */
  static Campaign<Database> row(Function<Run, HaltedOrders.Plan> plans) {
    return new Campaign<>(
            "xa-crashes",
            2000,
            "halts a process at each step of two-phase commit and of recovery",
            Database::inFile)
        .workload((run, database) -> new HaltedOrders(run, database, plans.apply(run)))
        .faults(CrashPoint.values())
        .checks(Delivery.CHECK, XaOrders.NOTHING_IN_DOUBT)
        .series(1, 1, 1);
  }

  /**
   * Runs {@code rounds} rounds on each rig, with the seeds {@code seed}, {@code seed + stride} and
   * so on.
   *
   * @return the number of rounds that failed
   */
  public int run(long seed, int stride, int rounds, int parallelRounds) throws Exception {
    out.printf(
        Locale.ROOT,
        "%d rounds from seed %d, over %d crash points. To repeat one: --rounds=1 --rig=RIG"
            + " --seed=SEED%n",
        rounds,
        seed,
        POINTS.size());
    if (rounds <= 0) {
      return 0;
    }
    IntFunction<HaltedOrders.Plan> plans =
        series ->
            new HaltedOrders.Plan(
                rigs.get(series % rigs.size()), seed + (long) (series / rigs.size()) * stride);
    Campaign<Database> campaign =
        row(run -> plans.apply(run.number()))
            .plan((round, faults, random) -> List.of(point(plans.apply(round))));
    List<String> words = List.of("--rounds=" + rounds * rigs.size(), "--jobs=" + parallelRounds);
    PrintStream silent = new PrintStream(OutputStream.nullOutputStream());
    AtomicInteger failed = new AtomicInteger();
    Files.createDirectories(work);
    new Runner<>(campaign, new Options(campaign, words), work, silent)
        .run(result -> {
          print(plans.apply(result.series()), result);
          failed.addAndGet(result.findings().isEmpty() ? 0 : 1);
        });
    return failed.get();
  }

  private static CrashPoint point(HaltedOrders.Plan plan) {
    return POINTS.get(Math.floorMod(plan.seed(), POINTS.size()));
  }

  private void print(HaltedOrders.Plan plan, Runner.Result result) {
    String name = Fault.label(plan.rig()) + "-" + plan.seed();
    CrashPoint point = point(plan);
    String title =
        "  %-14s %2d %s, threads %d, occurrence %d"
            .formatted(name, POINTS.indexOf(point) + 1, point, plan.threads(), plan.occurrence());
    if (result.findings().isEmpty()) {
      out.printf("%s: passed%n", title);
      return;
    }
    Path saved = kept.resolve(name + "-" + System.currentTimeMillis());
    try {
      Files.createDirectories(kept);
      Files.move(result.directory(), saved);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot move " + result.directory() + " to " + saved, e);
    }
    String faults =
        result.findings().stream().map(Entry::detail).collect(Collectors.joining("\n    "));
    out.printf("%s: FAILED%n    %s%n    kept in %s%n", title, faults, saved);
  }
}
