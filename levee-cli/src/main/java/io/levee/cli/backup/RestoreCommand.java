package io.levee.cli.backup;

import io.levee.activemq.schema.BranchParts;
import io.levee.cli.admin.ArchiveEnd;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Subcommand;
import io.levee.engine.EngineException;
import io.levee.engine.IndexType;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.store.BranchInfo;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee restore}. */
@Command(
    name = "restore",
    description = "Writes a new store from a backup, or from any commit in an archive.",
    footer = {
      "",
      "Examples:",
      "  levee restore /backup/levee data/levee",
      "  levee restore /archive data/levee --until 2030-01-31T12:00:00Z",
      "",
      "Exit status:",
      "  0  the store is restored",
      "  1  a file that is needed is damaged or missing; nothing was restored",
      "  2  invalid command line",
      "  3  the command could not run, or the archive lacks that point; nothing was restored"
    })
public final class RestoreCommand extends Subcommand {

  @Parameters(
      index = "0",
      paramLabel = "BACKUP|ARCHIVE",
      description = "What 'levee backup' wrote, or an archive.")
  private Path backup;

  @Parameters(
      index = "1",
      paramLabel = "DIR",
      description = "A new or empty directory; for a broker, its adapter's directory.")
  private Path directory;

  @Option(
      names = "--index",
      paramLabel = "INDEX",
      description = "leveldb or rocksdb (default: that of the original store, if it runs here).")
  private IndexType index;

  @Mixin private ArchiveEnd end;

  @Override
  public Integer call() throws IOException {
    StoreOptions options =
        index == null ? StoreOptions.DEFAULT : StoreOptions.DEFAULT.withIndex(index);
    if (end.isGiven() && StoreDirectory.holdsBackup(backup)) {
      throw usage("--until and --timeline need an archive; a backup holds one state");
    }
    end.announce(output::warn);
    RootGuard.requireOwn(directory);
    return BackupReport.run(
        spec.qualifiedName(),
        output,
        "Restored " + backup + " to " + directory + ".",
        progress -> restore(options, progress).withInDoubt(inDoubt()));
  }

  private BackupReport restore(StoreOptions options, ProgressListener progress) {
    return end.isGiven() || (Files.isReadable(backup) && StoreArchive.isArchive(backup))
        ? BackupReport.of(
            backup, StoreArchive.restore(backup, directory, end.point(), options, progress))
        : BackupReport.of(backup, StoreBackup.restore(backup, directory, options, progress));
  }

  /** Null if the new store cannot be read. The opening also warns of an incomplete migration. */
  private List<String> inDoubt() {
    List<String> branches = new ArrayList<>();
    try (MessageStore store = StorePlace.in(directory, output::warn).openReadOnly()) {
      BranchPages.forEach(
          store.dtx(),
          branch -> {
            if (branch.state() == BranchInfo.State.PREPARED && !BranchParts.isPart(branch.id())) {
              branches.add(branch.id().toString());
            }
          });
      return branches;
    } catch (EngineException | StoreException e) { // the restore itself has succeeded
      output.warn("Cannot list the XA branches in " + directory + ": " + ErrorLine.of(e));
      return null;
    }
  }
}
