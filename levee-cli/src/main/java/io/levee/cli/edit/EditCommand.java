package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.admin.OnlineOption;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.console.YesOption;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.DestinationJobs;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import io.levee.cli.option.StoreConverter;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.EditCodec.Owner;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.leveldb.edit.UnknownEditOutcomeException;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.JobMarks;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * What all edits share. Each is first planned on a read-only view of the store, so a dry run, a
 * mistake or a cancelled edit changes no file.
 */
abstract class EditCommand extends Subcommand {

  static final String EXIT_STATUS =
      "Exit status:%n"
          + "  0  success, even if no message matches%n"
          + "  1  some messages were left, or it failed after changing some%n"
          + "  2  invalid command line or selector%n"
          + "  3  failed or cancelled; no message was changed";

  static final String SUBSCRIPTION_HELP =
      "Remove messages only for this durable subscription (CLIENT_ID:NAME).";

  static final String DISPATCHED_HELP =
      "With --online, also take messages that consumers have, by disconnecting their clients.";

  private static final String STOPPED_SERVICE =
      "These jobs are rows of a database, and their service is stopped. The edit takes effect only"
          + " when the service starts on this directory, and other instances may have taken the"
          + " jobs over. To reach those, run the command with --online on the directory of a"
          + " running instance.";

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      index = "0",
      description = "Broker data directory or store directory.")
  private Path directory;

  @Option(names = "--dry-run", description = "Report what would change, and write nothing.")
  private boolean dryRun;

  @Mixin private YesOption yes;

  @Mixin private OnlineOption online;

  @Mixin private DelayFilter filter;

  private final Verb verb;
  private Optional<OnlineEditor> consumerSearch = Optional.empty();
  private EditRun writing;
  private Edit purge;
  private final EditRun.Plan planned = new EditRun.Plan();
  private Optional<Subject> shortcut = Optional.empty();
  private long plannedCommit;
  private EditReport plan;
  private boolean awaitsService;
  private Optional<Undo> undo = Optional.empty();

  EditCommand(Verb verb) {
    this.verb = verb;
  }

  /** The chosen messages. Throws {@link ParameterException} if the options contradict. */
  abstract Selection selection();

  abstract MessageSource source(MessageStore store) throws IOException;

  abstract Action action(MessageStore store, MessageSource source) throws IOException;

  /** Reads what the action needs from below the store's API, before the edit is planned. */
  void inspect(Engine engine) {}

  /** Whether a broker may disconnect the consumers that have the messages. */
  boolean takesDispatched() {
    return false;
  }

  /** What to delete to do the whole edit in one step, if that is possible. */
  Optional<Subject> shortcut(MessageSource source) {
    return Optional.empty();
  }

  /** What the edit searches without {@code --delayed} or {@code --retries}. */
  List<MessageSource> parts(MessageSource source, Selection selection) throws IOException {
    return selection.partsOf(source);
  }

  @Override
  public final Integer call() throws IOException {
    Selection selection = selection();
    filter.validate(spec);
    if (takesDispatched() && !online.isGiven()) {
      throw usage("--dispatched needs --online");
    }
    if (!dryRun) {
      yes.requireAnswerable("Pass --yes, or --dry-run");
    }
    StorePlace place = StorePlace.in(directory, output::warn);
    boolean running;
    boolean isFinal;
    try (Inspection inspection = open(place);
        LevelDbMessageStore store = inspection.openStore()) {
      running = inspection.isRunning();
      if (running && !dryRun) {
        new OnlineEditor(inspection).requireAccepting();
      }
      inspect(inspection.engine());
      if (takesDispatched() && running && inspection.isBrokers()) {
        consumerSearch = Optional.of(new OnlineEditor(inspection, EditMark.NO_LABEL, true));
      }
      plannedCommit = store.status().commitNumber();
      MessageSource source = source(store);
      if (filter.narrow(source).orElse(source) instanceof DestinationJobs jobs) {
        jobs.virtualTopicHint().ifPresent(output::warn);
      }
      shortcut = planShortcut(source, inspection);
      plan = run(store, selection, Optional.empty());
      awaitsService = !running && plan.changed() > 0 && hasJobRows(store);
      if (awaitsService && output.isJson()) {
        output.warn(STOPPED_SERVICE);
      }
      isFinal = verb.equals(Verb.DELETE) && store.archiveStatus().isEmpty();
      if (!dryRun && verb.equals(Verb.DELETE) && store.archiveStatus().isPresent()) {
        undo =
            Optional.of(
                new Undo(
                    inspection,
                    address(filter.narrow(source).orElse(source), source),
                    plan.delayed() > 0));
        if (!store.archiveStatus().get().restorable()) {
          output.warn(
              "The archive cannot be restored at present, so it may be unable to undo this. 'levee stats' shows why.");
        }
      }
    }
    if (plan.changed() == 0) {
      return print(dryRun ? plan : plan.asDone(0), false);
    }
    if (dryRun) {
      return print(plan, isFinal);
    }
    if (!yes.isGiven() && !confirm(isFinal)) {
      output.warn("Cancelled. No message was changed.");
      return Exit.FAILED;
    }
    return write(place, selection, running);
  }

  private static boolean hasJobRows(MessageStore store) {
    return store.collections().list().stream()
        .anyMatch(marks -> marks.name().startsWith(JobMarks.PREFIX) && marks.count() > 0);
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

  private Inspection open(StorePlace place) throws IOException {
    Optional<Inspection> running = online.openIfRunning(place);
    if (running.isPresent()) {
      return running.get();
    }
    if (!dryRun) {
      place.requireWritable();
    }
    return OnlineOption.whileStopped(() -> Inspection.ofStopped(place));
  }

  private boolean confirm(boolean isFinal) throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    print(plan, isFinal, err);
    return yes.confirms(
        undo.isPresent() ? "Only the archive keeps a copy." : "This cannot be undone.");
  }

  private int write(StorePlace place, Selection selection, boolean running) throws IOException {
    try {
      EditReport done = running ? writeOnline(place, selection) : writeOffline(place, selection);
      long unstored = purge == null ? 0 : purge.unstored();
      long dispatched = purge == null ? 0 : purge.dispatched();
      return print(
          undo.isPresent() && done.changed() > unstored
              ? done.undoneBy(
                  undo.get().steps(done.changed() > unstored + dispatched, dispatched, unstored))
              : done,
          false);
    } catch (IOException | UncheckedIOException | StoreException | EngineException e) {
      long done =
          Math.max(writing == null ? 0 : writing.committed(), purge == null ? 0 : purge.changed());
      boolean unknown = e instanceof UnknownEditOutcomeException;
      if (done == 0 && !unknown) {
        throw e;
      }
      output.warn(
          "%s: %s %s%s before this error: %s"
              .formatted(
                  spec.qualifiedName(),
                  verb.past(),
                  Plural.of(done, "message"),
                  unknown ? ", and perhaps more," : "",
                  ErrorLine.of(e)));
      undo.ifPresent(it -> it.steps(true, 0, 0).lines().forEach(output::warn));
      return Exit.BAD;
    }
  }

  private EditReport writeOffline(StorePlace place, Selection selection) throws IOException {
    // What is due was planned as delayed, so it must not join its queue or log topic meanwhile.
    try (MessageStore store = place.open(DelayedJobs::pauseAll)) {
      // The lock was released during the question, so that it could not keep a broker waiting.
      if (store.status().commitNumber() != plannedCommit) {
        throw new IOException(
            "Another process has changed the store since the plan. Nothing was edited. Run the command again.");
      }
      Editor.Client client = new Editor.LabelledClient(beginAfter(store), () -> {});
      EditReport done = run(store, selection, Optional.of(new EditWriter.Offline(store, client)));
      undo.ifPresent(it -> it.end(new Owner(store.status().commitNumber(), Optional.empty())));
      return done;
    }
  }

  /** Selects on a new snapshot, because the store keeps none while the operator thinks. */
  private EditReport writeOnline(StorePlace place, Selection selection) throws IOException {
    try (Inspection inspection = Inspection.toEdit(place);
        MessageStore store = inspection.openStore()) {
      OnlineEditor editor =
          new OnlineEditor(inspection, beginAfter(store), consumerSearch.isPresent());
      EditReport done = run(store, selection, Optional.of(new EditWriter.Online(editor)));
      try {
        if (undo.isPresent()) {
          undo.get().end(editor.requireAccepting());
        }
      } catch (IOException | EngineException e) {
        output.warn("The edit is complete, but the store no longer answers: " + ErrorLine.of(e));
      }
      return done;
    }
  }

  /** Returns the edit's label. */
  private long beginAfter(MessageStore state) {
    undo.ifPresent(it -> it.beginAfter(state.status().commitNumber()));
    // Now, because a killed command prints nothing more.
    undo.ifPresent(it ->
        output.warn("If this is interrupted, export what it deleted with: " + it.export(it.label)));
    return undo.map(it -> it.label).orElse(EditMark.NO_LABEL);
  }

  /** Without a {@code writer} it only plans. */
  private EditReport run(MessageStore store, Selection selection, Optional<EditWriter> writer)
      throws IOException {
    boolean planning = writer.isEmpty();
    if (!planning && shortcut.isPresent()) {
      try (ProgressBar bar = output.progressBar()) {
        bar.progress("Editing " + plan.source(), 0, 0);
        return plan.asDone(purge(shortcut.get(), writer.get()));
      }
    }
    MessageSource source = source(store);
    Optional<MessageSource> narrowed = filter.narrow(source);
    List<MessageSource> parts =
        narrowed.isPresent() ? List.of(narrowed.get()) : parts(source, selection);
    Optional<MessageSource> unselected =
        DelayFilter.delayedOf(source)
            .filter(delayed -> !(delayed instanceof DestinationJobs jobs) || jobs.isCheap())
            .filter(
                delayed -> parts.stream().noneMatch(part -> part.name().equals(delayed.name())));
    try (ProgressBar bar = output.progressBar()) {
      String phase = (planning ? "Reading " : "Editing ") + source.name();
      ProgressListener progress = (scan, done, total) -> bar.progress(phase, done, total);
      long kept = unselected.isPresent() ? selection.countIn(unselected.get(), progress) : 0;
      if (shortcut.isPresent()) {
        long all = parts.stream().mapToLong(MessageSource::count).sum();
        long delayed = all - source.count();
        long retries = source.retries().map(MessageSource::count).orElse(0L);
        long unstored =
            shortcut.get() instanceof Subject.Whole whole ? whole.unstored().count() : 0;
        return EditReport.ofPurge(source.name(), all + unstored, delayed, retries, kept);
      }
      Action action =
          parts.get(0) instanceof DestinationJobs jobs ? cancelling(jobs) : action(store, source);
      EditRun run = new EditRun(store, action, planned, writer);
      writing = planning ? null : run;
      if (planning && consumerSearch.isPresent()) {
        run.findConsumers(consumerSearch.get());
      }
      Search search = select(selection, parts, progress, run);
      EditReport report = run.finish(source.name(), kept);
      report.left().putAll(search.undecided());
      return report;
    }
  }

  private Action cancelling(DestinationJobs jobs) throws IOException {
    if (!verb.equals(Verb.DELETE)) {
      throw new IOException(
          "The broker's scheduled jobs cannot be moved or run early. Use 'levee export --delayed'"
              + " and 'levee delete --delayed', and import the edited file.");
    }
    Action.Leave shared =
        new Action.Leave(
            "the job also sends to another destination; to cancel it for all, delete it from "
                + jobs.scheduler().name());
    return job -> jobs.isShared(job) ? shared : Action.DELETE.plan(job);
  }

  /** Empty if the edit must name each message. */
  private Optional<Subject> planShortcut(MessageSource source, Inspection inspection)
      throws IOException {
    Optional<Subject> all = filter.narrow(source).isPresent() ? Optional.empty() : shortcut(source);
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
      if (!dryRun) {
        throw e;
      }
      output.warn("Cannot count the non-persistent messages: " + ErrorLine.of(e));
    }
    return count.counted();
  }

  private long purge(Subject all, EditWriter writer) throws IOException {
    purge = new Edit(Operation.of(Operation.Action.DELETE, all));
    writer.purge(purge);
    return purge.changed();
  }

  private Search select(
      Selection selection, List<MessageSource> parts, ProgressListener progress, EditRun run)
      throws IOException {
    long limit = selection.limit().map(Integer::longValue).orElse(Long.MAX_VALUE);
    Search search = selection.search();
    search.forEach(
        parts,
        Bookmark.START,
        progress,
        message -> {
          run.add(message);
          return run.changed() < limit;
        });
    Set<String> missing = search.missing();
    if (!missing.isEmpty()) {
      String searched =
          parts.stream()
              .filter(part -> part.equals(parts.get(0)) || part.count() > 0)
              .map(MessageSource::name)
              .collect(Collectors.joining(" or "));
      throw new IOException(
          PlainText.of(
              "No message %s in %s. Run 'levee browse' to list its messages."
                  .formatted(String.join(", ", missing), searched)));
    }
    return search;
  }

  private void print(EditReport report, boolean isFinal, PrintWriter out) {
    report.print(verb, out);
    if (awaitsService && !output.isJson()) {
      out.println(STOPPED_SERVICE);
    }
    if (isFinal) {
      out.println("The store has no archive, so the deletion is final.");
    }
  }

  private int print(EditReport report, boolean isFinal) {
    output.print(report, out -> print(report, isFinal, out));
    return report.left().isEmpty() ? Exit.DONE : Exit.BAD;
  }
}
