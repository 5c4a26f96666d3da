package io.levee.cli.xa;

import io.levee.cli.console.Confirmation;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** What the two commands share that decide in place of the transaction manager. */
abstract class XaForceCommand extends XaEndCommand {

  private static final String CAUTION =
      "This heuristic decision may conflict with the transaction manager's. The store keeps the"
          + " outcome until the branch is forgotten.";

  @Option(names = "--yes", description = "Skip the confirmation. Required without a terminal.")
  private boolean yes;

  XaForceCommand(BranchAction action) {
    super(action);
  }

  @Override
  final void requireWord(CommandSpec command) {
    if (!yes && !Confirmation.isPossible()) {
      throw new ParameterException(
          command.commandLine(),
          "Cannot ask for confirmation without a terminal. Pass --yes. " + CAUTION);
    }
  }

  @Override
  final boolean hasWord(String question, PrintWriter err) throws IOException {
    err.println(CAUTION);
    return yes || Confirmation.given(question, System.in, err);
  }
}
