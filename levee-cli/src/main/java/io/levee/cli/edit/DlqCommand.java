package io.levee.cli.edit;

import io.levee.cli.console.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "dlq",
    description = "Handles the dead letters of a store.",
    subcommands = RetryCommand.class,
    footer = {"", "Example:", "  levee dlq retry data/levee --all --dry-run"})
public final class DlqCommand extends CommandGroup {}
