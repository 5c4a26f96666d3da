package io.levee.cli.xa;

import picocli.CommandLine.Command;

@Command(
    name = "rollback",
    description = "Rolls back in-doubt branches heuristically, without the transaction manager.",
    footer = {
      "",
      "Example:",
      "  levee xa rollback data/levee --all --yes",
      "",
      XaEndCommand.EXIT_STATUS
    })
final class XaRollbackCommand extends XaForceCommand {
  XaRollbackCommand() {
    super(BranchAction.ROLLBACK);
  }
}
