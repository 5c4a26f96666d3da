package io.levee.cli.backup;

import io.levee.cli.admin.RootGuard;
import io.levee.cli.console.Exit;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.leveldb.StoreArchive;
import io.levee.leveldb.StoreBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee backup}. */
@Command(
    name = "backup",
    customSynopsis = {
      "levee backup [--json] [--rescue] DIR DEST",
      "       levee backup [--json] --verify BACKUP|ARCHIVE"
    },
    description = {
      "Backs up a running or stopped store, or verifies a backup or an archive.",
      "The backup has everything that was confirmed before it began. A second backup into the"
          + " same DEST replaces the first and writes only what has changed."
    },
    footer = {
      "",
      "Examples:",
      "  levee backup data/levee /backup/levee",
      "  levee backup --verify /backup/levee",
      "  levee backup --verify /archive",
      "",
      "Exit status:",
      "  0  the backup is complete",
      "  1  the store, the backup or the archive is damaged or incomplete",
      "  2  invalid command line",
      "  3  the command could not run; the previous backup is unchanged"
    })
public final class BackupCommand extends Subcommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "Broker data directory or store directory.")
  private Path directory;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DEST",
      description = "A new or empty directory, or an earlier backup of this store.")
  private Path destination;

  @Option(
      names = "--verify",
      paramLabel = "BACKUP",
      description =
          "Check every checksum of this backup or archive, and write nothing. For an archive, also list what it can restore.")
  private Path verified;

  @Option(
      names = "--rescue",
      description =
          "Accept a cluster's node that is stopped or has no leader. The backup may then lack confirmed commits, and says how old it is.")
  private boolean rescue;

  @Override
  public Integer call() throws IOException {
    if (verified == null ? destination == null : directory != null || rescue) {
      throw usage("Give either DIR DEST or --verify BACKUP");
    }
    if (verified != null && Files.isReadable(verified) && StoreArchive.isArchive(verified)) {
      return verifyArchive();
    }
    if (verified != null) {
      return BackupReport.run(
          spec.qualifiedName(),
          output,
          "The backup in " + verified + " is complete and intact.",
          progress -> BackupReport.of(verified, StoreBackup.verify(verified, progress)));
    }
    RootGuard.requireOwnBackup(destination, directory);
    return BackupReport.run(
        spec.qualifiedName(),
        output,
        "Backed up " + directory + " to " + destination + ".",
        progress ->
            BackupReport.of(
                destination,
                rescue
                    ? StoreBackup.rescue(directory, destination, progress)
                    : StoreBackup.create(directory, destination, progress)));
  }

  private int verifyArchive() {
    VerifiedArchive report;
    try (ProgressBar bar = output.progressBar()) {
      report = VerifiedArchive.of(verified, StoreArchive.verify(verified, bar));
    }
    output.print(report, report::print);
    return report.ok() ? Exit.DONE : Exit.BAD;
  }
}
