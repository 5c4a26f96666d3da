package io.levee.cli.xa;

import io.levee.cli.console.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "xa",
    description = "Lists and resolves in-doubt XA branches.",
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
public final class XaCommand extends CommandGroup {}
