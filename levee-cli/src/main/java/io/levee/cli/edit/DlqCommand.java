package io.levee.cli.edit;

import io.levee.cli.console.Exit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "dlq",
    description = "Handles the dead letters of a store.",
    mixinStandardHelpOptions = true,
    subcommands = RetryCommand.class,
    footer = {"", "Example:", "  levee dlq retry data/levee --all --dry-run"})
public final class DlqCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return Exit.USAGE;
  }
}
