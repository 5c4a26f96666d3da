package io.levee.faults.embedded;

import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.system.Directories;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Copies an archive to another directory with rclone while a store writes it, kills rclone at a
 * random file, and restores from the copy. What an earlier, complete copy had must stay.
 */
public record CutCopy() implements Fault<ArchivedStore> {

  private static final int CUTS = 2;
  private static final int MAX_TRANSACTIONS = 200;
  private static final Duration PAUSE = Duration.ofMillis(25);
  private static final List<String> ORDERS =
      List.of("name,ascending", "name,descending", "size,mixed", "modtime,descending");

  @Override
  public Heal inject(Round<? extends ArchivedStore> round) throws Exception {
    ArchivedStore store = round.topology();
    SplittableRandom random = round.random();
    Path copy = Files.createDirectory(store.newPath("copy"));
    ArchiveOracle oracle = store.newOracle(ArchiveOptions.of(copy));
    if (random.nextInt(3) > 0) {
      copyAll(store, copy, oracle);
    }
    for (int cut = 0; cut < CUTS; cut++) {
      store.work(10 * random.nextInt(1, 5));
      store.awaitArchived();
      copySome(store, copy, random);
      oracle.allowIncompleteEnd();
      oracle.verify();
      oracle.restoreNewest();
      oracle.restoreAtRandom(random);
      oracle.restoreAtRandom(random);
    }
    copyAll(store, copy, oracle);
    oracle.restoreNewest();
    oracle.restoreAtRandom(random);
    return Heal.NONE;
  }

  private static void copyAll(ArchivedStore store, Path copy, ArchiveOracle oracle)
      throws Exception {
    long commit = store.awaitArchived().commit();
    store.stop(); // rclone fails if a file vanishes
    rclone(store, copy).run();
    if (store.settings.is(Setting.ARCHIVE_RETENTION_MILLIS)
        || store.settings.is(Setting.ARCHIVE_BYTES)) {
      oracle.allowMissingFiles(); // the retention has deleted some before they were copied
    }
    oracle.settle(range -> range.lastCommit() >= commit, Duration.ZERO);
  }

  private static void copySome(ArchivedStore store, Path copy, SplittableRandom random)
      throws Exception {
    long missing =
        Directories.files(store.volume.archive()).stream()
            .filter(file -> !Files.exists(copy.resolve(file)))
            .count();
    long enough = random.nextLong(1, 2 + missing) + Directories.files(copy).size();
    Launcher rclone =
        rclone(store, copy)
            .arguments("--bwlimit", "2M", "--transfers", Integer.toString(random.nextInt(1, 5)))
            .arguments("--check-first", "--order-by", ORDERS.get(random.nextInt(ORDERS.size())))
            // In place, a file has its final name before it is complete. Before 1.63, rclone
            // always writes so, and refuses the flag but not the variable.
            .environment("RCLONE_INPLACE", Boolean.toString(random.nextBoolean()));
    store.run.history().note(rclone.toString());
    Path log = store.newPath("rclone.log");
    try (ChildProcess copier = rclone.outputTo(log).start()) {
      for (int i = 0; Directories.files(copy).size() < enough && !copier.endsWithin(PAUSE); i++) {
        if (i < MAX_TRANSACTIONS) {
          store.work(1);
        }
      }
      if (!copier.isAlive() && Files.readString(log).contains("Usage:")) {
        throw new IOException("rclone refused its options, and so copied nothing. See " + log);
      }
      store.run.count("rclone", copier.isAlive() ? "cut-off" : "ended-first");
    }
  }

  private static Launcher rclone(ArchivedStore store, Path copy) {
    return Launcher.of(
        "rclone",
        "--config",
        "/dev/null",
        "copy",
        store.volume.archive().toString(),
        copy.toString());
  }

  @Override
  public String toString() {
    return "cut-copy";
  }
}
