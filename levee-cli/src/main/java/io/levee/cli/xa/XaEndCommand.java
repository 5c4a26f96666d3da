package io.levee.cli.xa;

import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.admin.OnlineOption;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.PartialFailureException;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.engine.EngineException;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.leveldb.edit.UnknownEditOutcomeException;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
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

  /** Makes one change. */
  private interface Writer {
    void apply(List<Edit> edits) throws IOException;
  }

  private static final Logger log = LoggerFactory.getLogger(XaCommand.class);

  private final BranchAction action;
  private final List<String> ended = new ArrayList<>();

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
      end(store, place.path(), edits -> new StoreEditor(store).apply(edits, () -> {}));
      finishParts(store);
      return print(place.path());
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
    try (Inspection second = Inspection.toEdit(first.place());
        MessageStore store = second.openStore()) {
      end(store, path, new OnlineEditor(second)::apply);
      return print(path);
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

  private int print(Path path) {
    String done = ended.isEmpty() ? "no " + action.subject() + " branches" : done();
    output.print(
        new Report(path.toString(), action.done(), ended),
        out -> out.println(done + " in " + path));
    return Exit.DONE;
  }

  /** Refuses a command line without the operator's word where nobody can be asked for it. */
  void requireWord() {}

  /** Whether the operator wants it; asks when that is not known. */
  boolean hasWord(String question, PrintWriter err) throws IOException {
    return true;
  }

  /** Does it to all chosen branches, up to the first that is refused. */
  private void end(MessageStore store, Path path, Writer writer)
      throws IOException, PartialFailureException {
    PartIndex index = new PartIndex(store);
    long count = count(store, path);
    // The text form shows its progress with a line for each branch.
    try (ProgressBar bar = output.isJson() ? output.progressBar() : null) {
      chosen.forEach(
          store.dtx(),
          index,
          action,
          branch -> {
            end(branch, path, writer);
            if (bar != null) {
              bar.progress("Branches " + action.done(), ended.size(), count);
            }
          });
    } catch (StoreException | EngineException e) {
      if (ended.isEmpty()) {
        throw e;
      }
      throw PartialFailureException.of(e, done());
    } catch (UncheckedIOException e) {
      boolean unknown = e.getCause() instanceof UnknownEditOutcomeException;
      if (ended.isEmpty() && !unknown) {
        throw e.getCause();
      }
      throw PartialFailureException.of(
          e.getCause(), done() + (unknown ? ", and perhaps one more," : ""));
    }
  }

  /** Lets the parts of large transactions follow their outcomes, as a broker's start would. */
  private void finishParts(MessageStore store) throws PartialFailureException {
    if (action == BranchAction.FORGET) {
      return;
    }
    long before = partsInDoubt(store);
    try {
      BranchParts.recover(store);
    } catch (StoreException e) {
      throw PartialFailureException.of(e, done());
    }
    long finished = before - partsInDoubt(store);
    if (finished > 0) {
      output.warn(
          "Completed %s of large transactions, each with the outcome of its transaction."
              .formatted(Plural.of(finished, "part")));
    }
  }

  private long partsInDoubt(MessageStore store) {
    return BranchPages.count(
        store.dtx(), branch -> branch.state() == State.PREPARED && BranchParts.isPart(branch.id()));
  }

  /** Ends one branch, prints that, and notes it in the log. */
  private void end(BranchInfo branch, Path path, Writer writer) {
    try {
      writer.apply(List.of(action.on(branch.id())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ended.add(branch.id().toString());
    String size =
        Plural.of(branch.operations(), "operation") + ", " + Plural.of(branch.bytes(), "byte");
    if (!output.isJson()) {
      output.out().println(action.done() + "  " + branch.id() + "  " + size);
    }
    log.atLevel(action == BranchAction.FORGET ? Level.INFO : Level.WARN)
        .log("Branch {} {} by an operator: {}, in {}", branch.id(), action.done(), size, path);
  }

  /** How many it was done to, in words. */
  private String done() {
    return Plural.ofBranches(ended.size()) + " " + action.done();
  }
}
