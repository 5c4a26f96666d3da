package io.levee.perf;

import io.levee.faults.xa.CrashRound;
import io.levee.faults.xa.Rig;
import io.levee.perf.work.StoredFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/**
 * Distributed transactions whose processes die at every point of the protocol. What counts is that
 * nothing is lost, doubled or left in doubt; how long it takes is only told.
 */
@Command(
    name = "xa-crashes",
    description = "Halts processes in distributed transactions, and judges what others recover.")
final class XaCrashes extends Scenario {

  enum Rigs {
    STORE,
    BROKER,
    ALL;

    private List<Rig> each() {
      return switch (this) {
        case STORE -> List.of(Rig.STORE);
        case BROKER -> List.of(Rig.BROKER);
        case ALL -> List.of(Rig.STORE, Rig.BROKER);
      };
    }
  }

  @Option(names = "--rounds", description = "Rounds on each rig.", defaultValue = "1000")
  private int rounds;

  @Option(
      names = "--seed",
      description = "Seed of the first round; by default a random one.",
      showDefaultValue = Visibility.NEVER)
  private long seed = new Random().nextInt(1_000_000);

  @Option(
      names = "--rig",
      description = "store: the embedded store. broker: ActiveMQ over it. all: both.",
      defaultValue = "all")
  private Rigs rig;

  @Option(
      names = "--stride",
      description = "From one seed to the next; 1 goes through all points of the protocol.",
      defaultValue = "1")
  private int stride;

  @Option(
      names = "--at-once",
      description = "Rounds that run at the same time: much of one is waiting.",
      defaultValue = "2")
  private int atOnce;

  @Override
  void measure(Workplace workplace, Report report) throws Exception {
    report.line(
        "%d rounds from seed %d, of %d points. A single one again: --rounds=1 --rig=RIG"
            + " --seed=SEED",
        rounds, seed, CrashRound.points());
    ExecutorService pool = Executors.newFixedThreadPool(atOnce);
    long begin = System.nanoTime();
    try {
      List<Future<Boolean>> all = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        long roundSeed = seed + (long) round * stride;
        for (Rig one : rig.each()) {
          all.add(pool.submit(() -> isSound(one, roundSeed, workplace, report)));
        }
      }
      int failed = 0;
      for (Future<Boolean> round : all) {
        failed += round.get() ? 0 : 1;
      }
      report.figure("xa_crash_rounds", all.size(), "rounds");
      report.figure("xa_crash_round", (System.nanoTime() - begin) / 1e9 / all.size(), "s each");
      report.atMost("xa_crash_rounds_failed", failed, 0, "rounds");
    } finally {
      pool.shutdownNow();
    }
  }

  private boolean isSound(Rig one, long roundSeed, Workplace workplace, Report report)
      throws Exception {
    String name = one.name().toLowerCase(Locale.ROOT) + "-" + roundSeed;
    Path place = workplace.fresh(name);
    CrashRound.Result result = CrashRound.run(one, roundSeed, place);
    if (result.faults().isEmpty()) {
      StoredFiles.delete(place);
      report.line("  %-14s %s: sound", name, result.plan());
      return true;
    }
    Path kept = keep(place, name, result.output());
    String faults = String.join("\n    ", result.faults());
    report.line("  %-14s %s: NOT SOUND%n    %s%n    kept in %s", name, result.plan(), faults, kept);
    return false;
  }

  /** Out of the workplace, which is deleted, with what the processes printed. */
  private Path keep(Path place, String name, List<String> output) throws IOException {
    Files.write(place.resolve("output"), output);
    return Files.move(place, directory().resolve(name + "-" + System.currentTimeMillis()));
  }
}
