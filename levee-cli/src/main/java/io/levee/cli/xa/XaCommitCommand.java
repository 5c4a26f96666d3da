package io.levee.cli.xa;

import picocli.CommandLine.Command;

@Command(
    name = "commit",
    description = "Commits in-doubt branches heuristically, without the transaction manager.")
final class XaCommitCommand extends XaForceCommand {
  XaCommitCommand() {
    super(BranchAction.COMMIT);
  }
}
