package io.levee.cli.xa;

import picocli.CommandLine.Command;

@Command(
    name = "rollback",
    description = "Rolls back in-doubt branches heuristically, without the transaction manager.")
final class XaRollbackCommand extends XaForceCommand {
  XaRollbackCommand() {
    super(BranchAction.ROLLBACK);
  }
}
