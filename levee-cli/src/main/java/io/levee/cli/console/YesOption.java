package io.levee.cli.console;

import io.levee.store.PlainText;
import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin that adds {@code --yes} to a command that removes messages. */
public final class YesOption {

  @Option(names = "--yes", description = "Skip the confirmation. Required without a terminal.")
  private boolean yes;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  public boolean isGiven() {
    return yes;
  }

  /** Refuses the command line if it lacks the option and there is no terminal to ask at. */
  public void requireAnswerable(String advice) {
    if (!yes && !Confirmation.isPossible()) {
      throw new ParameterException(
          spec.commandLine(), "Cannot ask for confirmation without a terminal. " + advice);
    }
  }

  /** Returns whether to go on. Without the option, it asks on standard error. */
  public boolean confirms(String question) throws IOException {
    return yes
        || Confirmation.given(PlainText.of(question), System.in, spec.commandLine().getErr());
  }
}
