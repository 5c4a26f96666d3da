package io.levee.faults.xa;

import io.levee.faults.system.Directories;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs crash rounds in parallel, prints a line for each, and keeps the files of failed ones. */
public final class XaCrashCampaign {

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

  /**
   * Runs {@code rounds} rounds on each rig, with the seeds {@code seed}, {@code seed + stride} and
   * so on.
   *
   * @return the number of rounds that failed
   */
  public int run(long seed, int stride, int rounds, int parallelRounds)
      throws ExecutionException, InterruptedException {
    out.printf(
        Locale.ROOT,
        "%d rounds from seed %d, over %d crash points. To repeat one: --rounds=1 --rig=RIG"
            + " --seed=SEED%n",
        rounds,
        seed,
        CrashRound.points());
    ExecutorService pool = Executors.newFixedThreadPool(parallelRounds);
    try {
      List<Future<Boolean>> all = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        long roundSeed = seed + (long) round * stride;
        for (Rig rig : rigs) {
          Path place = work.resolve("round-" + all.size());
          all.add(pool.submit(() -> passes(rig, roundSeed, place)));
        }
      }
      int failed = 0;
      for (Future<Boolean> round : all) {
        failed += round.get() ? 0 : 1;
      }
      return failed;
    } finally {
      pool.shutdownNow();
    }
  }

  private boolean passes(Rig rig, long seed, Path place) throws IOException {
    String name = rig.name().toLowerCase(Locale.ROOT) + "-" + seed;
    CrashRound.Result result = CrashRound.run(rig, seed, place);
    if (result.faults().isEmpty()) {
      Directories.delete(place);
      out.printf("  %-14s %s: passed%n", name, result.plan());
      return true;
    }
    Files.write(place.resolve("output"), result.output());
    Files.createDirectories(kept);
    Path saved = Files.move(place, kept.resolve(name + "-" + System.currentTimeMillis()));
    String faults = String.join("\n    ", result.faults());
    out.printf("  %-14s %s: FAILED%n    %s%n    kept in %s%n", name, result.plan(), faults, saved);
    return false;
  }
}
