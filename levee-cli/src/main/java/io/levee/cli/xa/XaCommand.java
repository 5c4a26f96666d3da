package io.levee.cli.xa;

import io.levee.cli.console.CommandGroup;
import io.levee.cli.console.YesOption;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "xa",
    description = "Lists and resolves in-doubt XA branches.",
    subcommands = {
      XaListCommand.class,
      XaShowCommand.class,
      XaCommand.Commit.class,
      XaCommand.Rollback.class,
      XaCommand.Forget.class
    },
    footer = {
      "",
      "To resolve a branch of a running store, add --online.",
      "",
      "Example:",
      "  levee xa list data/levee"
    })
public final class XaCommand extends CommandGroup {

  /** What the two commands share that decide in place of the transaction manager. */
  abstract static class Force extends XaEndCommand {

    private static final String CAUTION =
        "This heuristic decision may conflict with the transaction manager's. The store keeps the"
            + " outcome until the branch is forgotten.";

    @Mixin private YesOption yes;

    Force(BranchAction action) {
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
  static final class Commit extends Force {
    Commit() {
      super(BranchAction.COMMIT);
    }
  }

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
  static final class Rollback extends Force {
    Rollback() {
      super(BranchAction.ROLLBACK);
    }
  }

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
  static final class Forget extends XaEndCommand {
    Forget() {
      super(BranchAction.FORGET);
    }
  }
}
