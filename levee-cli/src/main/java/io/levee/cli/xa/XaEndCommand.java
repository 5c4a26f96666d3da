package io.levee.cli.xa;

import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.admin.OnlineOption;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.Subcommand;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** What the commands share that do something to branches. */
abstract class XaEndCommand extends Subcommand {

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

  @Mixin private OnlineOption online;

  XaEndCommand(BranchAction action) {
    this.action = action;
  }

  @Override
  public final Integer call() throws Exception {
    chosen.requireSensible(spec);
    requireWord();
    StorePlace place = StorePlace.in(chosen.directory(), output::warn);
    Optional<Inspection> running = online.openIfRunning(place);
    if (running.isPresent()) {
      return endOnline(running.get());
    }
    try (MessageStore store = OnlineOption.whileStopped(place::open)) {
      if (!isConfirmed(count(store, place.path()), place.path())) {
        return Exit.FAILED;
      }
      XaEnding ending =
          end(store, place.path(), edits -> new StoreEditor(store).apply(edits, () -> {}));
      ending.finishParts(store);
      return print(ending, place.path());
    }
  }

  /** Opens two snapshots, because the store keeps none while the operator thinks. */
  private int endOnline(Inspection first) throws Exception {
    Path path = first.place().path();
    long count;
    try (first;
        MessageStore store = first.openStore()) {
      if (action != BranchAction.FORGET) {
        chosen.requireNamed(spec);
      }
      new OnlineEditor(first).requireAccepting();
      count = count(store, path);
    }
    if (!isConfirmed(count, path)) {
      return Exit.FAILED;
    }
    try (Inspection second = OnlineOption.openRunning(first.place());
        MessageStore store = second.openStore()) {
      return print(end(store, path, new OnlineEditor(second)::apply), path);
    }
  }

  private long count(MessageStore store, Path path) {
    return chosen.count(store.dtx(), new PartIndex(store), action, path);
  }

  private boolean isConfirmed(long count, Path path) throws IOException {
    String branchCount =
        Plural.of(count, action.subject() + " branch", action.subject() + " branches");
    String question = "%s %s in %s?".formatted(action.verb(), branchCount, path);
    if (count == 0 || hasWord(question, spec.commandLine().getErr())) {
      return true;
    }
    spec.commandLine().getErr().println("Cancelled. No branch was changed.");
    return false;
  }

  private XaEnding end(MessageStore store, Path path, XaEnding.Writer writer) throws Exception {
    XaEnding ending = new XaEnding(action, writer, store.dtx(), path, output);
    ending.run(chosen, new PartIndex(store), count(store, path));
    return ending;
  }

  private int print(XaEnding ending, Path path) {
    String done = ending.ids().isEmpty() ? "no " + action.subject() + " branches" : ending.done();
    output.print(
        new Report(path.toString(), action.done(), ending.ids()),
        out -> out.println(done + " in " + path));
    return Exit.DONE;
  }

  /** Refuses a command line without the operator's word where nobody can be asked for it. */
  void requireWord() {}

  /** Whether the operator wants it; asks when that is not known. */
  boolean hasWord(String question, PrintWriter err) throws IOException {
    return true;
  }
}
