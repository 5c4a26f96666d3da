package io.levee.cli.backup;

import io.levee.cli.admin.Ownership;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Output;
import io.levee.engine.IndexType;
import io.levee.leveldb.BackupInfo;
import io.levee.leveldb.StoreBackup;
import io.levee.leveldb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code levee restore}. */
@Command(
    name = "restore",
    description = "Verifies a backup and writes it as a new store.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  levee restore /backup/levee data/levee",
      "",
      "Exit status:",
      "  0  the store is restored",
      "  1  the backup is damaged or incomplete; nothing was restored",
      "  2  invalid command line",
      "  3  the command could not run; nothing was restored"
    })
public final class RestoreCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "BACKUP", description = "What 'levee backup' wrote.")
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

  @Mixin private Output output;
  @Spec private CommandSpec spec;

  @Override
  @SuppressWarnings("try") // acts when it is closed
  public Integer call() throws IOException {
    StoreOptions options =
        index == null ? StoreOptions.DEFAULT : StoreOptions.DEFAULT.withIndex(index);
    try (Ownership owner = Ownership.of(directory, backup)) {
      return BackupReport.run(
          spec.qualifiedName(),
          output,
          backup,
          "Restored " + backup + " to " + directory + ".",
          progress -> {
            BackupInfo restored = StoreBackup.restore(backup, directory, options, progress);
            // Earlier releases backed such a store up.
            StorePlace.in(directory, output::warn).warnOfIncompleteMigration();
            return restored;
          });
    }
  }
}
