package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Output;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.DestinationJobs;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import io.levee.engine.EngineException;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.leveldb.key.EditMark;
import io.levee.store.BranchInfo;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The part of an edit that concerns one source: its plan, its execution and its undo. */
final class SourceEdit {

  /** What the sources of one edit share. */
  record Context(
      EditCommand command,
      Selection selection,
      DelayFilter filter,
      Output output,
      boolean dryRun) {}

  private final Context context;
  private final String name;
  private final EditRun.Plan planned = new EditRun.Plan();
  private Optional<Subject> shortcut = Optional.empty();
  private Optional<Subject.Removal> removal;
  private Optional<Undo> undo = Optional.empty();
  private EditReport plan;
  private EditReport done;
  private long limit;
  private Search search;
  private String searched;

  SourceEdit(Context context, String name) {
    this.context = context;
    this.name = name;
  }

  /** Plans to change at most {@code limit} messages. {@code consumers} finds whom that affects. */
  EditReport plan(
      MessageSource source,
      MessageStore store,
      Inspection inspection,
      long limit,
      Optional<OnlineEditor> consumers,
      ProgressBar bar)
      throws IOException {
    bar.progress("Reading " + name, 0, 0);
    this.limit = limit;
    search = context.selection().search();
    plan = new EditReport(name, true);
    removal = context.command().removal(source);
    if (removal.isPresent()) {
      plan.kept = whyKeep(removal.get(), store, inspection).orElse(null);
      plan.removed = plan.kept == null;
      if (!plan.removed) {
        return plan;
      }
      plan.recreated = inspection.isBrokers() && !removesSubscription();
    }
    shortcut = planShortcut(source, inspection);
    List<MessageSource> parts = parts(source);
    ProgressListener progress = (_, count, total) -> bar.progress("Reading " + name, count, total);

    Optional<MessageSource> unselected =
        DelayFilter.delayedOf(source)
            .filter(delayed ->
                !(delayed instanceof DestinationJobs jobs) || removal.isPresent() || jobs.isCheap())
            .filter(
                delayed -> parts.stream().noneMatch(part -> part.name().equals(delayed.name())));
    if (unselected.isPresent()) {
      plan.delayedKept = context.selection().countIn(unselected.get(), progress);
    }
    if (shortcut.isPresent()) {
      long all = parts.stream().mapToLong(MessageSource::count).sum();
      plan.changed = all + (shortcut.get() instanceof Subject.Whole it ? it.unstored().count() : 0);
      plan.delayed = all - source.count();
      plan.retries = source.retries().map(MessageSource::count).orElse(0L);
    } else {
      EditRun run =
          new EditRun(store, action(store, source, parts), planned, Optional.empty(), plan);
      if (consumers.isPresent()) {
        run.findConsumers(consumers.get());
      }
      select(search, parts, progress, run, plan);
    }
    searched =
        parts.stream()
            .filter(part -> part.equals(parts.get(0)) || part.count() > 0)
            .map(MessageSource::name)
            .collect(Collectors.joining(" or "));
    if (context.command().destroys() && store.archiveStatus().isPresent()) {
      undo = Optional.of(new Undo(inspection, address(parts.get(0), source), plan.delayed > 0));
    }
    return plan;
  }

  private static Optional<String> whyKeep(
      Subject.Removal removal, MessageStore store, Inspection inspection) throws IOException {
    Optional<BranchInfo> branch =
        removal.subscription().isPresent()
            ? store.dtx().needing(removal.destination(), removal.subscription().get())
            : store.dtx().needing(removal.destination());
    if (branch.isPresent()) {
      return Optional.of(
          "the in-doubt XA branch %s uses it; let its transaction manager end it, or use 'levee xa commit' or 'levee xa rollback'"
              .formatted(branch.get().id()));
    }
    return inspection.isRunning()
        ? consumer(removal, new EditWriter.Online(new OnlineEditor(inspection)))
        : Optional.empty();
  }

  private static Optional<String> consumer(Subject.Removal removal, EditWriter owner)
      throws IOException {
    Edit question = new Edit(Operation.of(Operation.Action.FIND_CONSUMERS, removal));
    owner.apply(question);
    return question.reasonLeft();
  }

  boolean removesSubscription() {
    return removal.flatMap(Subject.Removal::subscription).isPresent();
  }

  /** Call after all sources are written, because a subscription must be empty in each topic. */
  void remove(EditWriter writer, ProgressBar bar) throws IOException {
    if (removal.isPresent() && done.kept == null) {
      bar.progress("Removing " + name, 0, 0);
      Edit edit = new Edit(Operation.of(Operation.Action.DELETE, removal.get()));
      writer.apply(edit);
      done.removed = edit.changed() > 0;
      done.kept = edit.reasonLeft().orElse(null);
      done.recreated = plan.recreated && done.removed;
      if (done.removed && removal.get().withMessages()) {
        context
            .output()
            .warn(
                "Any message that reached "
                    + name
                    + " after the plan was discarded too. The count and the undo leave those out.");
      }
      if (done.removed && done.undo != null && removesSubscription()) {
        done.undo
            .notes()
            .addFirst(
                "The import needs the subscription, so first let its client subscribe again.");
      }
    }
  }

  boolean hasRemoved() {
    return done != null && Boolean.TRUE.equals(done.removed);
  }

  /** The search of the plan. */
  Search search() {
    return search;
  }

  /** Names what the plan has searched. */
  String searched() {
    return searched;
  }

  String name() {
    return name;
  }

  /** Whether {@link #write} has to find the messages again. */
  boolean needsSource() {
    return shortcut.isEmpty() && plan.changed > 0;
  }

  /** Returns the label of its commits. */
  long begin(MessageStore state, ProgressBar bar) {
    done = new EditReport(name, false);
    done.delayedKept = plan.delayedKept;
    done.corrected = plan.corrected;
    done.corrections.addAll(plan.corrections);
    undo = undo.filter(_ -> plan.changed > 0);
    undo.ifPresent(it -> {
      it.beginAfter(state.status().commitNumber());
      // Now, because a killed command prints nothing more.
      bar.println(
          PlainText.of(
              "If this is interrupted, export what it deleted with: " + it.export(it.label)));
    });
    return undo.map(it -> it.label).orElse(EditMark.NO_LABEL);
  }

  /**
   * {@code source} is null if it was removed meanwhile, and may be unless it {@link #needsSource}.
   */
  EditReport write(MessageSource source, MessageStore store, EditWriter writer, ProgressBar bar)
      throws IOException {
    long unstored = 0;
    long dispatched = 0;
    bar.progress("Editing " + name, 0, 0);
    if (removal.isPresent()) { // a consumer may have come while the operator read the plan
      done.removed = false;
      done.kept = plan.removed ? consumer(removal.get(), writer).orElse(null) : plan.kept;
    }
    if (plan.changed == 0 || done.kept != null) {
      done.left.putAll(plan.left);
    } else if (shortcut.isPresent()) {
      done.delayed = plan.delayed;
      done.retries = plan.retries;
      Edit purge = new Edit(Operation.of(Operation.Action.DELETE, shortcut.get()));
      try {
        writer.apply(purge);
      } finally {
        done.changed = purge.changed();
      }
      unstored = purge.unstored();
      dispatched = purge.dispatched();
    } else if (source == null) {
      done.left.put(Edit.GONE, plan.changed);
    } else {
      List<MessageSource> parts = parts(source);
      Search again = context.selection().search();
      EditRun run =
          new EditRun(store, action(store, source, parts), planned, Optional.of(writer), done);
      select(
          again,
          parts,
          (_, count, total) -> bar.progress("Editing " + name, count, total),
          run,
          done);
      requireFound(
          again.missing().stream().filter(id -> !search.missing().contains(id)).toList(), searched);
    }
    if (undo.isPresent() && done.changed > unstored) {
      try {
        undo.get().end(writer.end());
      } catch (IOException | EngineException e) {
        context
            .output()
            .warn("The edit is complete, but the store no longer answers: " + ErrorLine.of(e));
      }
      done.undo = undo.get().steps(done.changed > unstored + dispatched, dispatched, unstored);
      if (done.corrected) {
        done.undo
            .notes()
            .addFirst(
                "That returns the originals to their source. The corrected messages stay where they are.");
      }
    }
    return done;
  }

  /** How many messages were changed durably, also after a failure. */
  long committed() {
    return done == null ? 0 : done.changed;
  }

  /** The steps that undo what was done before a failure. */
  Optional<Undo.Steps> undoAfterFailure() {
    return undo.filter(_ -> done != null)
        .map(it -> done.undo == null ? it.steps(true, 0, 0) : done.undo);
  }

  static void requireFound(Collection<String> missing, String searched) throws IOException {
    if (!missing.isEmpty()) {
      throw new IOException(
          PlainText.of(
              "No message %s in %s. Run 'levee browse' to list its messages."
                  .formatted(String.join(", ", missing), searched)));
    }
  }

  private List<MessageSource> parts(MessageSource source) throws IOException {
    Optional<MessageSource> narrowed = context.filter().narrow(source);
    return narrowed.isPresent()
        ? List.of(narrowed.get())
        : context.command().parts(source, context.selection());
  }

  private void select(
      Search pass,
      List<MessageSource> parts,
      ProgressListener progress,
      EditRun run,
      EditReport report)
      throws IOException {
    if (limit == 0) { // earlier sources have used it up
      pass.stop();
      return;
    }
    pass.forEach(
        parts,
        Bookmark.START,
        progress,
        message -> {
          run.add(message);
          return run.changed() < limit;
        });
    run.finish();
    report.left.putAll(pass.undecided());
  }

  private Action action(MessageStore store, MessageSource source, List<MessageSource> parts)
      throws IOException {
    return parts.get(0) instanceof DestinationJobs jobs
        ? context.command().cancelling(jobs)
        : context.command().action(store, source);
  }

  /** The name under which an archive has the messages of that {@code part} of a source. */
  private static String address(MessageSource part, MessageSource source) {
    if (part instanceof DestinationJobs jobs) {
      return jobs.scheduler().name();
    }
    return source instanceof DestinationSource stored
        ? stored.info().destination().toString()
        : source.name();
  }

  /** Empty if the edit must name each message. */
  private Optional<Subject> planShortcut(MessageSource source, Inspection inspection)
      throws IOException {
    Optional<Subject> all =
        context.filter().narrow(source).isPresent()
            ? Optional.empty()
            : context.command().shortcut(source);
    if (!inspection.isRunning() || !(all.orElse(null) instanceof Subject.Whole whole)) {
      return all;
    }
    DestinationInfo info = ((DestinationSource) source).info();
    // A broker has to take a topic's messages from each subscription, and no sequence number
    // tells a new job from a planned one.
    if (whole.destination().kind() == Kind.TOPIC || info.delayedCount() > 0) {
      return Optional.empty();
    }
    return Optional.of(whole.through(info.lastSequence(), countUnstored(whole, inspection)));
  }

  private Subject.Unstored countUnstored(Subject.Whole queue, Inspection inspection)
      throws IOException {
    Edit count = new Edit(Operation.of(Operation.Action.COUNT, queue));
    try {
      if (inspection.isBrokers()) {
        new OnlineEditor(inspection).apply(List.of(count));
      }
    } catch (IOException | EngineException e) {
      if (!context.dryRun()) {
        throw e;
      }
      context.output().warn("Cannot count the non-persistent messages: " + ErrorLine.of(e));
    }
    return count.counted();
  }
}
