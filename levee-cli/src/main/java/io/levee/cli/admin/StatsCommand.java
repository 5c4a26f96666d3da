package io.levee.cli.admin;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.levee.cli.console.Exit;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "stats",
    description = "Shows message counts and disk usage of a store that is not in use.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Messages and Bytes are what is stored now. Enqueued counts every message ever added."
    })
public final class StatsCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      defaultValue = "levee-data",
      description = "Broker data directory or store directory (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(names = "--json", description = "Print JSON instead of tables.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    StoreFigures figures =
        StoreFigures.of(StorePlace.in(directory, spec.commandLine().getErr()::println));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          new ObjectMapper()
              .enable(SerializationFeature.INDENT_OUTPUT)
              .writeValueAsString(figures));
    } else {
      new StatsReport(figures).print(out);
    }
    return Exit.DONE;
  }
}
