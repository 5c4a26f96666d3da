package io.levee.cli.xa;

import picocli.CommandLine.Command;

@Command(
    name = "forget",
    description =
        "Forgets heuristically completed branches. The store then reports them to the"
            + " transaction manager as unknown.",
    footer = {
      "",
      "Example:",
      "  levee xa forget data/levee 7:747831:62",
      "",
      XaEndCommand.EXIT_STATUS
    })
final class XaForgetCommand extends XaEndCommand {
  XaForgetCommand() {
    super(BranchAction.FORGET);
  }
}
