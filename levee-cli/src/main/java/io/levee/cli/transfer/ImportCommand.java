package io.levee.cli.transfer;

import io.levee.cli.admin.CreateOption;
import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.cli.transfer.format.StorePlacement;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.load.ImportInput;
import io.levee.cli.transfer.load.JsonImport;
import io.levee.store.PlainText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee import}. */
@Command(
    name = "import",
    description =
        "Adds the records of a JSON Lines file to a new or stopped store: all of them, or none.",
    customSynopsis = {
      "levee import [--again] [--create] [--json] [--layout=LAYOUT] FILE DIR",
      "       levee import [--json] --undo=DIR"
    },
    footer = {
      "",
      "Examples:",
      "  levee import all.jsonl data/levee",
      "  levee import --undo data/levee",
      "",
      "Exit status:",
      "  0  everything was imported, or undone",
      "  2  invalid command line",
      "  3  the import failed, and nothing was imported"
    })
public final class ImportCommand extends Subcommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "File to read, or - for standard input.")
  private Path file;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description =
          "Broker data directory or store directory. Created if it is missing; see --create.")
  private Path directory;

  @Option(names = "--again", description = "Import a file that this store has imported before.")
  private boolean again;

  @Option(
      names = "--layout",
      paramLabel = "LAYOUT",
      description =
          "For a new store: broker (in DIR/store) or embedded (in DIR). Default: that of the exported store, else broker.")
  private StorePlacement layout;

  @Option(
      names = "--undo",
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "Only remove what an interrupted import wrote to this store.")
  private Path undo;

  @Mixin private CreateOption create;

  /** The result of {@code --undo}. */
  record Undone(String target, boolean undone) {}

  @Override
  public Integer call() throws IOException {
    if (undo == null ? directory == null : file != null) {
      throw usage("Give either FILE and DIR, or --undo DIR");
    }
    if (undo == null) {
      load();
    } else {
      undo();
    }
    return Exit.DONE;
  }

  private void load() throws IOException {
    Totals totals = new Totals();
    StorePlace.in(directory, output::warn).requireWritable();
    boolean vacant = JsonImport.createsStore(directory);
    if (vacant) {
      create.confirm(directory);
    }
    Path store;
    try (ProgressBar progress = output.progressBar();
        ImportInput input = ImportInput.open(file, progress)) {
      store =
          new JsonImport(directory, totals, progress)
              .run(input, Optional.ofNullable(layout), again);
    }
    long duplicates = totals.of(Totals.Unit.DUPLICATES);
    if (duplicates > 0) {
      totals.warn("Skipped " + Plural.of(duplicates, "record") + " that the store already had.");
    }
    TransferReport report =
        TransferReport.of(file, Optional.empty(), store, Optional.empty(), vacant, totals);
    report.warnings().forEach(output::warn);
    output.print(
        report,
        out -> {
          out.println("Imported " + report.summary() + " into " + PlainText.of(report.target()));
          if (vacant) {
            out.println("Created that store, because there was none.");
          }
        });
  }

  private void undo() throws IOException {
    Totals totals = new Totals();
    StorePlace.in(undo, output::warn).requireNoBackup();
    RootGuard.requireOwn(undo);
    boolean undone;
    try (ProgressBar progress = output.progressBar()) {
      undone = new JsonImport(undo, totals, progress).undo();
    }
    totals.warnings().forEach(output::warn);
    output.print(
        new Undone(undo.toString(), undone),
        out ->
            out.println(
                (undone ? "Removed the interrupted import from " : "No import was interrupted in ")
                    + PlainText.of(undo.toString())));
  }
}
