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
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.DestinationJobs;
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import io.levee.cli.message.Sources;
import io.levee.cli.option.StoreConverter;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Subject;
import io.levee.leveldb.edit.UnknownEditOutcomeException;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.JobMarks;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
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
          + "  1  something was left, or it failed after changing some messages%n"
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

  /** A command that has its options declares it as a mixin. */
  final DelayFilter filter = new DelayFilter();

  private final Verb verb;
  private Optional<OnlineEditor> consumerSearch = Optional.empty();
  private final List<SourceEdit> edits = new ArrayList<>();
  private Sources.Matches matches;
  private long plannedCommit;
  private EditReport plan;
  private boolean awaitsService;
  private boolean archived;

  EditCommand(Verb verb) {
    this.verb = verb;
  }

  /** The chosen messages. Throws {@link ParameterException} if the options contradict. */
  abstract Selection selection();

  abstract Sources.Matches sources(MessageStore store) throws IOException;

  final Sources.Matches resolve(MessageStore store, String name, Optional<String> subscription)
      throws IOException {
    return Sources.resolve(store, name, subscription, filter.isDelayed());
  }

  /** Whether it destroys messages, which an archive then has to bring back. */
  boolean destroys() {
    return verb.equals(Verb.DELETE);
  }

  abstract Action action(MessageStore store, MessageSource source) throws IOException;

  /** Reads what the action needs from below the store's API, before the edit is planned. */
  void inspect(Inspection inspection) throws IOException {}

  /** Completes or refuses the plan of a source, after {@code earlier} changes in other sources. */
  void review(EditReport plan, long earlier) throws IOException {}

  /** What to remove once the messages of {@code source} are deleted. */
  Optional<Subject.Removal> removal(MessageSource source) {
    return Optional.empty();
  }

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
    try (Inspection inspection = open(place);
        LevelDbMessageStore store = inspection.openStore()) {
      running = inspection.isRunning();
      if (running && !dryRun) {
        new OnlineEditor(inspection).requireAccepting();
      }
      inspect(inspection);
      if (takesDispatched() && running && inspection.isBrokers()) {
        consumerSearch = Optional.of(new OnlineEditor(inspection, EditMark.NO_LABEL, true));
      }
      plannedCommit = store.status().commitNumber();
      plan = plan(store, inspection, selection);
      awaitsService = !running && plan.changed > 0 && hasJobRows(store);
      if (awaitsService && output.isJson()) {
        output.warn(STOPPED_SERVICE);
      }
      archived = destroys() && store.archiveStatus().isPresent();
      if (!dryRun && archived && !store.archiveStatus().get().restorable()) {
        output.warn(
            "The archive cannot be restored at present, so it may be unable to undo this. 'levee stats' shows why.");
      }
    }
    if (!plan.hasWork()) {
      plan.dryRun = dryRun;
      plan.matches.forEach(each -> each.dryRun = dryRun);
      return print(plan, false);
    }
    if (dryRun) {
      return print(plan, destroys() && !archived);
    }
    if (!yes.isGiven() && !confirm()) {
      output.warn("Cancelled. No message was changed.");
      return Exit.FAILED;
    }
    return write(place, running);
  }

  private EditReport plan(MessageStore store, Inspection inspection, Selection selection)
      throws IOException {
    matches = sources(store);
    selection.validate(spec, matches);
    matches.hint().ifPresent(output::warn);
    for (MessageSource source : matches.all()) {
      if (filter.narrow(source).orElse(source) instanceof DestinationJobs jobs) {
        jobs.virtualTopicHint().ifPresent(output::warn);
      }
    }
    SourceEdit.Context context = new SourceEdit.Context(this, selection, filter, output, dryRun);
    long planned = 0;
    long limit = selection.limit().map(Integer::longValue).orElse(Long.MAX_VALUE);
    List<EditReport> reports = new ArrayList<>();
    try (ProgressBar bar = output.progressBar()) {
      for (MessageSource source : matches.all()) {
        edits.add(new SourceEdit(context, source.name()));
        reports.add(
            edits.getLast().plan(source, store, inspection, limit - planned, consumerSearch, bar));
        review(reports.getLast(), planned);
        planned += reports.getLast().changed;
      }
    }
    // A subscription is removed from all its topics or from none.
    for (int i = 0; i < reports.size(); i++) {
      if (reports.get(i).kept != null
          && (!matches.wildcard() || edits.get(i).removesSubscription())) {
        throw new IOException(
            PlainText.of(
                "Cannot remove %s: %s.".formatted(reports.get(i).source, reports.get(i).kept)));
      }
    }
    SourceEdit.requireFound(
        Search.missingInAll(edits.stream().map(SourceEdit::search).toList()),
        matches.wildcard() ? matches.name() : edits.getFirst().searched());
    return total(reports);
  }

  private EditReport total(List<EditReport> reports) {
    return matches.wildcard() ? EditReport.total(matches.name(), reports) : reports.getFirst();
  }

  static boolean hasJobRows(MessageStore store) {
    return store.collections().list().stream()
        .anyMatch(marks -> marks.name().startsWith(JobMarks.PREFIX) && marks.count() > 0);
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

  private boolean confirm() throws IOException {
    print(plan, destroys() && !archived, spec.commandLine().getErr());
    return yes.confirms(archived ? "Only the archive keeps a copy." : "This cannot be undone.");
  }

  private int write(StorePlace place, boolean running) throws IOException {
    try {
      return print(running ? writeOnline(place) : writeOffline(place), false);
    } catch (IOException | UncheckedIOException | StoreException | EngineException e) {
      long done = edits.stream().mapToLong(SourceEdit::committed).sum();
      boolean unknown = e instanceof UnknownEditOutcomeException;
      if (done == 0 && !unknown && edits.stream().noneMatch(SourceEdit::hasRemoved)) {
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
      edits.forEach(
          edit -> edit.undoAfterFailure().ifPresent(undo -> undo.lines().forEach(output::warn)));
      return Exit.BAD;
    }
  }

  private EditReport writeOffline(StorePlace place) throws IOException {
    // What is due was planned as delayed, so it must not join its queue or log topic meanwhile.
    try (MessageStore store = place.open(DelayedJobs::pauseAll)) {
      // The lock was released during the question, so that it could not keep a broker waiting.
      if (store.status().commitNumber() != plannedCommit) {
        throw new IOException(
            "Another process has changed the store since the plan. Nothing was edited. Run the command again.");
      }
      return write(
          store,
          label -> new EditWriter.Offline(store, new Editor.LabelledClient(label, () -> {})));
    }
  }

  /** Selects on a new snapshot, because the store keeps none while the operator thinks. */
  private EditReport writeOnline(StorePlace place) throws IOException {
    try (Inspection inspection = Inspection.toEdit(place);
        MessageStore store = inspection.openStore()) {
      return write(
          store,
          label ->
              new EditWriter.Online(
                  new OnlineEditor(inspection, label, consumerSearch.isPresent())));
    }
  }

  /** Each source has a label of its own, because its messages return to it alone. */
  private EditReport write(MessageStore store, LongFunction<EditWriter> writers)
      throws IOException {
    Map<String, MessageSource> sources = new HashMap<>();
    if (edits.stream().anyMatch(SourceEdit::needsSource)) {
      sources(store).all().forEach(source -> sources.put(source.name(), source));
    }
    List<EditReport> reports = new ArrayList<>();
    try (ProgressBar bar = output.progressBar()) {
      for (SourceEdit edit : edits) {
        EditWriter writer = writers.apply(edit.begin(store, bar));
        reports.add(edit.write(sources.get(edit.name()), store, writer, bar));
      }
      for (SourceEdit edit : edits) {
        edit.remove(writers.apply(EditMark.NO_LABEL), bar);
      }
    }
    return total(reports);
  }

  final Action cancelling(DestinationJobs jobs) throws IOException {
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

  private void print(EditReport report, boolean isFinal, PrintWriter out) {
    report.print(verb, out);
    if (awaitsService && !output.isJson()) {
      out.println(STOPPED_SERVICE);
    }
    if (isFinal) {
      out.println(
          "The store has no archive, so the %s is final."
              .formatted(verb.equals(Verb.DELETE) ? "deletion" : "correction"));
    }
  }

  private int print(EditReport report, boolean isFinal) {
    output.print(report, out -> print(report, isFinal, out));
    return report.isComplete() ? Exit.DONE : Exit.BAD;
  }
}
