package io.levee.faults.embedded.child;

import io.levee.activemq.admin.OfflineStore;
import io.levee.activemq.schema.BrokerCollections;
import io.levee.engine.Engine;
import io.levee.engine.KeyRange;
import io.levee.faults.embedded.child.Settings.Setting;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreRepair;
import io.levee.leveldb.engine.LevelDbEngine;
import io.levee.store.ArchiveStatus;
import io.levee.store.BranchInfo;
import io.levee.store.CollectionInfo;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.NameResolver;
import io.levee.store.ProgressListener;
import io.levee.store.RepairReport;
import java.nio.file.Path;
import java.time.Duration;

/** The commands of a {@link StoreMain} that an operator or a monitor would issue. */
final class Tools {

  private Tools() {}

  /** Only the first three commands need an open store. */
  static String execute(FrontEnd open, String... words) throws Exception {
    switch (words[0]) {
      case "await" -> {
        return await(open.store(), Duration.ofMillis(Long.parseLong(words[1])));
      }
      case "scrub" -> {
        return open.store().scrubber().orElseThrow().startPass().get().findings().toString();
      }
      case "backup-own" -> open.store().backupTo(Path.of(words[1]));
      case "backup" ->
          // The command prints these warnings, so the oracle has to see them too.
          StoreBackup.create(Path.of(words[1]), Path.of(words[2]), ProgressListener.NONE)
              .warnings()
              .forEach(
                  warning -> Output.print("WARN " + StoreBackup.class.getName() + " - " + warning));
      case "restore" ->
          StoreBackup.restore(
              Path.of(words[1]),
              Path.of(words[2]),
              Settings.parse(words[3]).options(),
              ProgressListener.NONE);
      case "repair" -> {
        return repair(Path.of(words[1]), Path.of(words[2]), Settings.parse(words[3]));
      }
      case "check", "compact" -> {
        return check(Path.of(words[1]), Settings.parse(words[2]), words[0].equals("compact"));
      }
      case "discard" -> discard(Path.of(words[1]), Settings.parse(words[2]));
      default -> throw new IllegalArgumentException("Unknown command " + words[0]);
    }
    return "";
  }

  private static String await(LevelDbMessageStore store, Duration limit)
      throws InterruptedException {
    long commit = store.status().commitNumber();
    boolean archived = store.awaitArchived(limit);
    ArchiveStatus status = store.archiveStatus().orElseThrow();
    return "%s %s %s %s %s %s %s"
        .formatted(
            archived,
            commit,
            status.gaps(),
            status.archivedCommit(),
            status.restorable(),
            !status.error().isEmpty(),
            status);
  }

  private static String repair(Path source, Path target, Settings settings) {
    NameResolver names =
        settings.is(Setting.BROKER) ? OfflineStore.nameResolver() : NameResolver.NONE;
    RepairReport report =
        StoreRepair.repair(source, target, settings.options(), names, ProgressListener.NONE);
    report.lines().forEach(line -> Output.print("Report: " + line));
    return "%s %s %s %s"
        .formatted(report.lossless(), report.lost(), report.exact(), report.mayRedeliver());
  }

  /** Returns the faults that {@code StoreCheck} finds. */
  private static String check(Path store, Settings settings, boolean compact) {
    var options =
        settings
            .options()
            .withSkipDamagedMessages(settings.is(Setting.SKIP_DAMAGED))
            .engineOptions();
    try (Engine engine = LevelDbEngine.open(store, options).engine()) {
      if (compact) {
        engine.compact(KeyRange.closed(new byte[] {0}, new byte[] {(byte) 0xff}));
      }
      return String.join("; ", StoreCheck.faults(engine));
    }
  }

  /**
   * Removes what a repair may have saved in part or twice: branches, delayed messages and items.
   */
  private static void discard(Path directory, Settings settings) {
    try (MessageStore store = LevelDbMessageStore.open(directory, settings.options())) {
      for (BranchInfo branch : store.dtx().list(0, 100_000).items()) {
        if (branch.state() == BranchInfo.State.PREPARED) {
          store.dtx().rollback(branch.id());
        } else {
          store.dtx().forget(branch.id());
        }
      }
      for (DestinationInfo queue : store.destinations()) {
        if (queue.delayedCount() > 0 || queue.destination().name().startsWith(Names.LATER)) {
          store.purge(queue.destination());
        }
      }
      for (CollectionInfo collection : store.collections().list()) {
        String name = collection.name();
        if (name.startsWith(Names.LOST_AND_FOUND)
            || name.equals(BrokerCollections.jobsOf(Contents.SCHEDULER))) {
          store.collections().remove(name);
        }
      }
    }
  }
}
