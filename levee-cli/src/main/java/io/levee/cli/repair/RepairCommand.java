package io.levee.cli.repair;

import io.levee.activemq.admin.OfflineStore;
import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.IndexConverter;
import io.levee.cli.option.StoreConverter;
import io.levee.engine.IndexType;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.StoreRepair;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.TargetChecks;
import io.levee.store.LostMessage;
import io.levee.store.PlainText;
import io.levee.store.RepairReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "repair",
    description = {
      "Copies everything readable from a damaged store into a new one, and reports what is lost.",
      "The store must not be in use, and is not changed."
    },
    footer = {
      "",
      "Example:",
      "  levee repair levee-data --to levee-repaired",
      "",
      "Exit status:",
      "  0  repaired, and nothing is lost",
      "  1  repaired, but something is lost, in doubt or may be redelivered",
      "  2  invalid command line",
      "  3  not repaired; there is no new store"
    })
public final class RepairCommand extends Subcommand {

  /** The JSON form: where the stores are, and the fields of the {@link RepairReport}. */
  record Result(
      String source,
      String target,
      boolean lossless,
      long saved,
      long lost,
      boolean exact,
      long mayRedeliver,
      List<RepairReport.Entry> entries,
      long omittedEntries,
      List<String> notes,
      List<String> damage,
      String lostFile,
      long lostLines,
      List<Map<String, Object>> firstLost,
      List<String> earlierLists) {}

  /** A repair is often short of space, so it may use what a broker would keep in reserve. */
  private static final long RESERVE_BYTES = 128L << 20;

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "Broker data directory or store directory.")
  private Path directory;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "NEWDIR",
      description = "A missing or empty directory. It gets the same layout as DIR.")
  private Path newDirectory;

  @Option(
      names = "--index",
      paramLabel = "INDEX",
      converter = IndexConverter.class,
      description = "The index of the new store: leveldb or rocksdb (default: as in DIR).")
  private IndexType index;

  @Override
  public Integer call() throws IOException {
    Path source = StorePlace.in(directory, output::warn).requireNoBackup().path();
    RepairReport report = repair(source);
    List<String> warnings = new ArrayList<>();
    StorePlace.in(newDirectory, warnings::add).warnOfIncompleteMigration();
    warnings.forEach(output::warn);
    Path lostFile =
        newDirectory.resolve(directory.relativize(source)).resolve(RepairReport.LOST_FILE);
    Result result =
        new Result(
            directory.toString(),
            newDirectory.toString(),
            report.lossless(),
            report.saved(),
            report.lost(),
            report.exact(),
            report.mayRedeliver(),
            report.entries(),
            report.omittedEntries(),
            report.notes(),
            report.damage(),
            report.lostLines() == 0 ? null : lostFile.toString(),
            report.lostLines(),
            report.firstLost().stream().map(LostMessage::fields).toList(),
            report.earlierLists());
    output.print(result, out -> print(report, warnings.isEmpty(), out));
    return report.lossless() ? Exit.DONE : Exit.BAD;
  }

  private RepairReport repair(Path source) throws IOException {
    StoreOptions options = StoreOptions.DEFAULT.withDiskReserveBytes(RESERVE_BYTES);
    if (index != null) {
      options = options.withIndex(index);
    }
    RootGuard.requireOwn(newDirectory);
    // The new directory gets the layout of the damaged one, so that it can take its place: a
    // broker's directory has the store in a subdirectory, and the broker's name beside it.
    StagedTarget target = stage(source);
    Path store = target.createDirectories().resolve(directory.relativize(source));
    try (target; // after a failure, it removes the directory that was created for the store
        ProgressBar progress = output.progressBar()) {
      RepairReport report =
          StoreRepair.repair(source, store, options, OfflineStore.nameResolver(), progress);
      if (!store.equals(target.path())) {
        copyBrokerName(target.path());
      }
      return report;
    }
  }

  /** Refuses a new directory that is not empty, or that is inside the damaged one or a store. */
  private StagedTarget stage(Path source) throws IOException {
    Path target = TargetChecks.resolve(newDirectory);
    if (Files.exists(directory) && target.startsWith(directory.toRealPath())) {
      throw new IOException(
          "Cannot repair to %s: it is inside %s, which a repair does not change. Choose another directory."
              .formatted(newDirectory, directory));
    }
    if (Files.isRegularFile(target) || !TargetChecks.entries(target).isEmpty()) {
      throw new IOException(
          "Cannot repair to %s: it is not an empty directory. Choose another one, or empty it."
              .formatted(newDirectory));
    }
    StagedTarget staged = StagedTarget.at(newDirectory);
    // The repair itself reports a missing source.
    return Files.exists(source) ? staged.copyOf(source) : staged;
  }

  /** The store is usable without it. */
  private void copyBrokerName(Path target) {
    Path name = directory.resolve(BrokerLayout.NAME_FILE);
    if (Files.isRegularFile(name)) {
      try {
        Files.copy(name, target.resolve(BrokerLayout.NAME_FILE));
      } catch (IOException e) {
        output.warn("Cannot copy the broker's name from " + name + ": " + e);
      }
    }
  }

  private void print(RepairReport report, boolean whole, PrintWriter out) {
    report.lines().forEach(out::println);
    out.println(
        PlainText.of(
            "Wrote the repaired store to %s. %s %s is unchanged."
                .formatted(
                    newDirectory,
                    report.lossless() && whole
                        ? "Nothing is lost."
                        : "Read the report before you use it.",
                    directory)));
  }
}
