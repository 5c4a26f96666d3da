package io.levee.cli.xa;

import io.levee.cli.console.Exit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "xa",
    description = "Lists and resolves in-doubt XA branches.",
    mixinStandardHelpOptions = true,
    subcommands = {
      XaListCommand.class,
      XaShowCommand.class,
      XaCommitCommand.class,
      XaRollbackCommand.class,
      XaForgetCommand.class
    },
    footer = {
      "",
      "To resolve a branch of a running store, add --online.",
      "",
      "Example:",
      "  levee xa list data/levee"
    })
public final class XaCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  /** Without a subcommand there is nothing to do but to say which there are. */
  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return Exit.USAGE;
  }
}
