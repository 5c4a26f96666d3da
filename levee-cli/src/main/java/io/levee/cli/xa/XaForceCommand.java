package io.levee.cli.xa;

import io.levee.cli.console.YesOption;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;

/** What the two commands share that decide in place of the transaction manager. */
abstract class XaForceCommand extends XaEndCommand {

  private static final String CAUTION =
      "This heuristic decision may conflict with the transaction manager's. The store keeps the"
          + " outcome until the branch is forgotten.";

  @Mixin private YesOption yes;

  XaForceCommand(BranchAction action) {
    super(action);
  }

  @Override
  final void requireWord() {
    yes.requireAnswerable("Pass --yes. " + CAUTION);
  }

  @Override
  final boolean hasWord(String question, PrintWriter err) throws IOException {
    err.println(CAUTION);
    return yes.confirms(question);
  }
}
