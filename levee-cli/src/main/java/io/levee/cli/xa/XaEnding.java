package io.levee.cli.xa;

import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.console.Output;
import io.levee.cli.console.PartialFailureException;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.engine.EngineException;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.UnknownEditOutcomeException;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One action on one branch after the other; each is told, and noted in the log. */
final class XaEnding {

  private static final Logger log = LoggerFactory.getLogger(XaCommand.class);

  /** Makes one change. */
  interface Writer {
    void apply(List<Edit> edits) throws IOException;
  }

  private final BranchAction action;
  private final Writer writer;
  private final DtxStore branches;
  private final Path path;
  private final Output output;
  private final List<String> ids = new ArrayList<>();

  XaEnding(BranchAction action, Writer writer, DtxStore branches, Path path, Output output) {
    this.action = action;
    this.writer = writer;
    this.branches = branches;
    this.path = path;
    this.output = output;
  }

  /** Does it to all {@code chosen}, up to the first that is refused. */
  void run(ChosenBranches chosen, PartIndex index, long count)
      throws IOException, PartialFailureException {
    // The text form shows its progress with a line for each branch.
    try (ProgressBar bar = output.isJson() ? output.progressBar() : null) {
      chosen.forEach(
          branches,
          index,
          action,
          branch -> {
            run(branch);
            if (bar != null) {
              bar.progress("Branches " + action.done(), ids.size(), count);
            }
          });
    } catch (StoreException | EngineException e) {
      if (ids.isEmpty()) {
        throw e;
      }
      throw PartialFailureException.of(e, done());
    } catch (UncheckedIOException e) {
      boolean unknown = e.getCause() instanceof UnknownEditOutcomeException;
      if (ids.isEmpty() && !unknown) {
        throw e.getCause();
      }
      throw PartialFailureException.of(
          e.getCause(), done() + (unknown ? ", and perhaps one more," : ""));
    }
  }

  /** Lets the parts of large transactions follow their outcomes, as a broker's start would. */
  void finishParts(MessageStore store) throws PartialFailureException {
    if (action == BranchAction.FORGET) {
      return;
    }
    long before = partsInDoubt();
    try {
      BranchParts.recover(store);
    } catch (StoreException e) {
      throw PartialFailureException.of(e, done());
    }
    long finished = before - partsInDoubt();
    if (finished > 0) {
      output.warn(
          "Completed %s of large transactions, each with the outcome of its transaction."
              .formatted(Plural.of(finished, "part")));
    }
  }

  private long partsInDoubt() {
    return BranchPages.count(
        branches, branch -> branch.state() == State.PREPARED && BranchParts.isPart(branch.id()));
  }

  private void run(BranchInfo branch) {
    try {
      writer.apply(List.of(action.on(branch.id())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ids.add(branch.id().toString());
    String size =
        Plural.of(branch.operations(), "operation") + ", " + Plural.of(branch.bytes(), "byte");
    if (!output.isJson()) {
      output.out().println(action.done() + "  " + branch.id() + "  " + size);
    }
    log.atLevel(action == BranchAction.FORGET ? Level.INFO : Level.WARN)
        .log("Branch {} {} by an operator: {}, in {}", branch.id(), action.done(), size, path);
  }

  List<String> ids() {
    return ids;
  }

  /** How many it was done to, in words. */
  String done() {
    return Plural.ofBranches(ids.size()) + " " + action.done();
  }
}
