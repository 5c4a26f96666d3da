package io.levee.cli.xa;

import io.levee.activemq.xa.PartIndex;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** What the commands share that do something to branches. */
@Command(mixinStandardHelpOptions = true)
abstract class XaEndCommand implements Callable<Integer> {

  static final String EXIT_STATUS =
      "Exit status:%n"
          + "  0  success%n"
          + "  1  failed after processing some of the branches%n"
          + "  2  invalid command line%n"
          + "  3  failed or cancelled; no branch was changed";

  /** The result: what was done, and to which branches. */
  record Report(String directory, String outcome, List<String> branches) {}

  private final BranchAction action;

  @Mixin private ChosenBranches chosen;

  @Mixin private Output output;

  @Spec private CommandSpec spec;

  XaEndCommand(BranchAction action) {
    this.action = action;
  }

  @Override
  public final Integer call() throws Exception {
    chosen.requireSensible(spec);
    requireWord(spec);
    StorePlace place = StorePlace.in(chosen.directory(), spec.commandLine().getErr()::println);
    try (MessageStore store = place.open()) {
      return end(store, place.path());
    }
  }

  private int end(MessageStore store, Path path) throws Exception {
    PartIndex index = new PartIndex(store);
    long count = chosen.count(store.dtx(), index, action, path);
    XaEnding ending = new XaEnding(action, store.dtx(), path, output);
    if (count == 0) {
      ending.finishParts(store);
      output.print(
          new Report(path.toString(), action.done(), List.of()),
          out -> out.println("no " + action.subject() + " branches in " + path));
      return Exit.DONE;
    }
    String branchCount =
        Plural.of(count, action.subject() + " branch", action.subject() + " branches");
    String question = "%s %s in %s?".formatted(action.verb(), branchCount, path);
    if (!hasWord(question, spec.commandLine().getErr())) {
      spec.commandLine().getErr().println("Cancelled. No branch was changed.");
      return Exit.FAILED;
    }
    ending.run(chosen, index, count);
    ending.finishParts(store);
    output.print(
        new Report(path.toString(), action.done(), ending.ids()),
        out -> out.println(ending.done() + " in " + path));
    return Exit.DONE;
  }

  /** Refuses a command line without the operator's word where nobody can be asked for it. */
  void requireWord(CommandSpec command) {}

  /** Whether the operator wants it; asks when that is not known. */
  boolean hasWord(String question, PrintWriter err) throws IOException {
    return true;
  }
}
