package io.levee.cli.admin;

import io.levee.cli.console.Exit;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "stats",
    description = "Shows message counts and disk usage of a running or stopped store, or a backup.",
    footer = {
      "",
      "Messages and Bytes are what is stored now. Enqueued counts every message ever added.",
      "Lag counts the messages that a reader or consumer group has yet to process.",
      "",
      "Example:",
      "  levee stats data/levee --json",
      "",
      "Exit status:",
      "  0  success",
      "  2  invalid command line",
      "  3  the store could not be read"
    })
public final class StatsCommand extends Subcommand {

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      arity = "0..1",
      defaultValue = "levee-data",
      description = "Broker data directory, store directory or backup (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Override
  public Integer call() throws Exception {
    StoreFigures figures;
    StorePlace place = StorePlace.in(directory, output::warn);
    try (Inspection inspection = Inspection.openBriefly(place, output::progressBar);
        ProgressBar bar = output.progressBar()) {
      figures = StoreFigures.of(inspection, bar);
    }
    output.print(figures, new StatsReport(figures)::print);
    return Exit.DONE;
  }
}
