package io.levee.cli.xa;

import picocli.CommandLine.Command;

@Command(
    name = "commit",
    description = "Commits in-doubt branches heuristically, without the transaction manager.",
    footer = {
      "",
      "Example:",
      "  levee xa commit data/levee 7:747831:62 --yes",
      "",
      XaEndCommand.EXIT_STATUS
    })
final class XaCommitCommand extends XaForceCommand {
  XaCommitCommand() {
    super(BranchAction.COMMIT);
  }
}
