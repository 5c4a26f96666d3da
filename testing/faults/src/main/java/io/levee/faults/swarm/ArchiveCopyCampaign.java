package io.levee.faults.swarm;

import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Testbed;
import io.levee.faults.swarm.Seed.Aborted;
import io.levee.faults.system.Directories;
import io.levee.faults.system.Prerequisites;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/**
 * Copies an archive to another directory with rclone while a store writes it, kills rclone at a
 * random file, and restores from the copy. What an earlier, complete copy had must stay.
 */
public final class ArchiveCopyCampaign extends SwarmCampaign {

  public ArchiveCopyCampaign() {
    super(ArchiveMain.class);
  }

  @Override
  public String name() {
    return "archive-copy";
  }

  @Override
  public int fullRounds() {
    return 20;
  }

  @Override
  public int threadsPerJob() {
    return 2;
  }

  @Override
  public void checkPrerequisites() throws IOException {
    if (!Prerequisites.exists("rclone")) {
      throw new IOException("rclone is not on the PATH");
    }
  }

  @Override
  public Series start(Testbed testbed, int number, SplittableRandom random) throws IOException {
    return new Copies(newSeedRun(testbed));
  }

  private static final class Copies extends ArchivedSeed {

    private static final int CUTS = 2;
    private static final int MAX_TRANSACTIONS = 200;
    private static final Duration PAUSE = Duration.ofMillis(25);
    private static final List<String> ORDERS =
        List.of("name,ascending", "name,descending", "size,mixed", "modtime,descending");

    private Path copy;
    private ArchiveOracle oracle;

    Copies(SeedRun run) {
      super(run);
    }

    @Override
    ArchivePlan choose(SplittableRandom draws) {
      return ArchivePlan.withoutFaults(draws);
    }

    @Override
    void test()
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      copy = Files.createDirectory(seed().newPath("copy"));
      oracle = newOracle(ArchiveOptions.of(copy));
      if (random.nextInt(3) > 0) {
        copyAll();
      }
      for (int cut = 0; cut < CUTS; cut++) {
        run.work(run.start(), random.nextInt(1, 5));
        awaitArchived();
        copySome();
        oracle.allowIncompleteEnd();
        oracle.verify();
        oracle.restoreNewest();
        oracle.restoreAtRandom(random);
        oracle.restoreAtRandom(random);
      }
      copyAll();
      oracle.restoreNewest();
      oracle.restoreAtRandom(random);
    }

    private void copyAll()
        throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
      long commit = awaitArchived().commit();
      run.stop(); // rclone fails if a file vanishes
      rclone().run();
      if (!plan.limits().isEmpty()) {
        oracle.allowMissingFiles(); // the retention has deleted some before they were copied
      }
      oracle.settle(range -> range.lastCommit() >= commit, Duration.ZERO);
    }

    private void copySome() throws IOException, InterruptedException, TimeoutException, Aborted {
      int enough = random.nextInt(1, 2 + missingFiles()) + files(copy);
      Launcher rclone =
          rclone()
              .arguments("--bwlimit", "2M", "--transfers", Integer.toString(random.nextInt(1, 5)))
              .arguments("--check-first", "--order-by", ORDERS.get(random.nextInt(ORDERS.size())))
              // In place, a file has its final name before it is complete. Before 1.63, rclone
              // always writes so, and refuses the flag but not the variable.
              .environment("RCLONE_INPLACE", Boolean.toString(random.nextBoolean()));
      seed().transcript().add("== " + rclone);
      Path log = seed().newPath("rclone.log");
      try (ChildProcess copier = rclone.outputTo(log).start()) {
        for (int i = 0; files(copy) < enough && !copier.endsWithin(PAUSE); i++) {
          if (i < MAX_TRANSACTIONS) {
            run.commitOne();
          }
        }
        if (!copier.isAlive() && Files.readString(log).contains("Usage:")) {
          throw new IOException("rclone refused its options, and so copied nothing. See " + log);
        }
        seed().count("rclone", copier.isAlive() ? "cut-off" : "ended-first");
      }
    }

    private int missingFiles() throws IOException {
      return (int)
          Directories.files(volume.archive()).stream()
              .filter(file -> !Files.exists(copy.resolve(file)))
              .count();
    }

    private static int files(Path directory) throws IOException {
      return Directories.files(directory).size();
    }

    private Launcher rclone() {
      return Launcher.of("rclone", "--config", "/dev/null", "copy")
          .arguments(
              volume.archive().toAbsolutePath().toString(), copy.toAbsolutePath().toString());
    }
  }
}
