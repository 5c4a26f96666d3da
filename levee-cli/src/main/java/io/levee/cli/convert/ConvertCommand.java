package io.levee.cli.convert;

import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.IndexConverter;
import io.levee.cli.option.StoreConverter;
import io.levee.engine.IndexType;
import io.levee.leveldb.engine.EngineOptions;
import io.levee.leveldb.engine.IndexConversion;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "convert",
    description = {
      "Changes the index of a stopped store between LevelDB and RocksDB.",
      "Only the new index's library must run on this machine. An interrupted conversion leaves"
          + " the store intact, and can be run again."
    },
    footer = {
      "",
      "Example:",
      "  levee convert levee-data --to rocksdb",
      "",
      "Exit status:",
      "  0  the store has the requested index",
      "  2  invalid command line",
      "  3  the store could not be converted"
    })
public final class ConvertCommand extends Subcommand {

  record Report(String store, String from, String to, boolean converted, long entries) {}

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "Broker data directory or store directory.")
  private Path directory;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "INDEX",
      converter = IndexConverter.class,
      description = "The new index: leveldb or rocksdb.")
  private IndexType target;

  @Override
  public Integer call() throws IOException {
    Path store = StorePlace.in(directory, output::warn).requireNoBackup().path();
    IndexConversion.Result result = convert(store);
    result.warnings().forEach(output::warn);
    new StorePlace(store, output::warn).warnOfIncompleteMigration();
    if (result.migrated()) {
      output.warn("Migrated the store in " + store + " to storage format 2.");
    }
    boolean converted = result.from() != target;
    String text =
        converted
            ? String.format(
                Locale.ROOT,
                "Converted the index of %s from %s to %s (%,d entries).",
                store,
                result.from(),
                target,
                result.entries())
            : "The store in %s already has a %s index.".formatted(store, target);
    output.print(
        new Report(store.toString(), result.from().id(), target.id(), converted, result.entries()),
        out -> out.println(PlainText.of(text)));
    return Exit.DONE;
  }

  private IndexConversion.Result convert(Path store) throws IOException {
    RootGuard.requireOwn(store);
    try (ProgressBar progress = output.progressBar()) {
      return IndexConversion.run(store, target, EngineOptions.defaults(), progress);
    }
  }
}
