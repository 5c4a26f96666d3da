package io.levee.cli.edit;

import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.admin.OnlineOption;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Confirmation;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.console.Printable;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.MessageSource;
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
import io.levee.leveldb.edit.UnknownOutcomeException;
import io.levee.leveldb.key.EditMark;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.Position;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * What all edits share. Each is first planned on a read-only view of the store, so a dry run, a
 * mistake or a cancelled edit changes no file.
 */
abstract class EditCommand implements Callable<Integer> {

  static final String EXIT_STATUS =
      "Exit status:%n"
          + "  0  success, even if no message matches%n"
          + "  1  some messages were left, or it failed after changing some%n"
          + "  2  invalid command line or selector%n"
          + "  3  failed or cancelled; no message was changed";

  static final String SUBSCRIPTION_HELP =
      "Remove messages only for this durable subscription (CLIENT_ID:NAME).";

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      index = "0",
      description = "Broker data directory or store directory.")
  private Path directory;

  @Option(names = "--dry-run", description = "Report what would change, and write nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Skip the confirmation. Required without a terminal.")
  private boolean yes;

  @Mixin private OnlineOption online;

  @Mixin private DelayFilter filter;

  @Mixin private Output output;

  @Spec private CommandSpec spec;

  private final Verb verb;
  private EditRun writing;
  private Edit purge;
  private Optional<DestinationInfo> planned = Optional.empty();
  private Optional<Undo> undo = Optional.empty();
  private boolean inOneStep;
  private boolean purgesQueue;

  EditCommand(Verb verb) {
    this.verb = verb;
  }

  /** The chosen messages. Throws {@link ParameterException} if the options contradict. */
  abstract Selection selection(CommandSpec command);

  abstract MessageSource source(MessageStore store) throws IOException;

  abstract Action action(MessageStore store, MessageSource source) throws IOException;

  /** Reads what the action needs from below the store's API, before the edit is planned. */
  void inspect(Engine engine) {}

  /** The most messages to change. */
  long limit() {
    return Long.MAX_VALUE;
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
    Selection selection = selection(spec);
    filter.validate(spec);
    if (!dryRun && !yes && !Confirmation.isPossible()) {
      throw new ParameterException(
          spec.commandLine(),
          "Cannot ask for confirmation without a terminal. Pass --yes, or --dry-run");
    }
    StorePlace place = StorePlace.in(directory, output::warn);
    boolean running;
    EditReport plan;
    try (Inspection inspection = open(place);
        LevelDbMessageStore store = inspection.openStore()) {
      running = inspection.isRunning();
      boolean labels =
          !dryRun && (!running || new OnlineEditor(inspection).requireAccepting().isPresent());
      inspect(inspection.engine());
      plan = run(store, selection, Optional.empty(), running);
      if (labels && verb.equals(Verb.DELETE) && store.archiveStatus().isPresent()) {
        undo = Optional.of(new Undo(inspection, address(source(store)), plan.delayed() > 0));
        if (!store.archiveStatus().get().restorable()) {
          output.warn(
              "The archive cannot be restored at present, so it may be unable to undo this. 'levee stats' shows why.");
        }
      }
    }
    // A running broker can have messages that are not stored.
    if (dryRun || (plan.changed() == 0 && !(running && purgesQueue))) {
      return print(dryRun ? plan : plan.asDone());
    }
    if (!yes && !confirm(plan, running)) {
      output.warn("Cancelled. No message was changed.");
      return Exit.FAILED;
    }
    return write(place, selection, running);
  }

  private static String address(MessageSource source) {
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
      place.requireSingleStore();
    }
    return OnlineOption.whileStopped(() -> Inspection.ofStopped(place));
  }

  private boolean confirm(EditReport plan, boolean running) throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    plan.print(verb, err);
    if (running && inOneStep) {
      err.println(
          "The store is running. Messages that arrive until the purge ends may be deleted too.");
    }
    return Confirmation.given(
        undo.isPresent() ? "Only the archive keeps a copy." : "This cannot be undone.",
        System.in,
        err);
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
              : done);
    } catch (IOException | UncheckedIOException | StoreException | EngineException e) {
      long done =
          Math.max(writing == null ? 0 : writing.committed(), purge == null ? 0 : purge.changed());
      boolean unknown = e instanceof UnknownOutcomeException;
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
      Editor.Client client = new Editor.LabelledClient(beginAfter(store), () -> {});
      EditReport done =
          run(store, selection, Optional.of(new EditWriter.Offline(store, client)), false);
      undo.ifPresent(it -> it.end(new Owner(store.status().commitNumber(), Optional.empty())));
      return done;
    }
  }

  /** Selects on a new snapshot, because the store keeps none while the operator thinks. */
  private EditReport writeOnline(StorePlace place, Selection selection) throws IOException {
    try (Inspection inspection = OnlineOption.openRunning(place);
        MessageStore store = inspection.openStore()) {
      OnlineEditor editor = new OnlineEditor(inspection, beginAfter(store));
      EditReport done = run(store, selection, Optional.of(new EditWriter.Online(editor)), true);
      try {
        if (undo.isPresent()) {
          editor.requireAccepting().ifPresent(undo.get()::end);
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
    undo.ifPresent(
        it ->
            output.warn(
                "If this is interrupted, export what it deleted with: " + it.export(it.label)));
    return undo.map(it -> it.label).orElse(EditMark.NO_LABEL);
  }

  /** Without a {@code writer} it only plans. */
  private EditReport run(
      MessageStore store, Selection selection, Optional<EditWriter> writer, boolean running)
      throws IOException {
    boolean planning = writer.isEmpty();
    MessageSource source = source(store);
    if (planning && running && source instanceof DestinationSource destination) {
      planned = Optional.of(destination.info());
    }
    Optional<MessageSource> narrowed = filter.narrow(source);
    List<MessageSource> parts =
        narrowed.isPresent() ? List.of(narrowed.get()) : parts(source, selection);
    // A broker has to take a topic's messages from each subscription.
    Optional<Subject> shortcut =
        shortcut(source).filter(all -> narrowed.isEmpty() && !(running && isKind(all, Kind.TOPIC)));
    inOneStep = shortcut.isPresent();
    purgesQueue = shortcut.filter(all -> isKind(all, Kind.QUEUE)).isPresent();
    Optional<MessageSource> unselected =
        source
            .delayed()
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
        long count = planning ? all : purge(shortcut.get(), writer.get());
        return EditReport.ofPurge(source.name(), planning, count, delayed, retries)
            .keepingDelayed(kept);
      }
      EditRun run = new EditRun(store, action(store, source), writer);
      writing = planning ? null : run;
      select(selection, parts, progress, run);
      return run.finish(source.name()).keepingDelayed(kept);
    }
  }

  /** The operator has not confirmed what a running store has received since the plan. */
  private boolean isNewerThanThePlan(FoundMessage message) {
    if (planned.isEmpty() || message.stored().isEmpty()) {
      return false;
    }
    Position position = message.stored().get().position();
    return position.destinationId() != planned.get().id()
        || position.sequence() > planned.get().lastSequence();
  }

  private static boolean isKind(Subject subject, Kind kind) {
    return subject instanceof Subject.Whole whole && whole.destination().kind() == kind;
  }

  private long purge(Subject all, EditWriter writer) throws IOException {
    purge = new Edit(Operation.of(Operation.Action.DELETE, all));
    writer.purge(purge);
    return purge.changed();
  }

  private void select(
      Selection selection, List<MessageSource> parts, ProgressListener progress, EditRun run)
      throws IOException {
    Set<String> missing =
        selection.forEach(
            parts,
            Bookmark.START,
            progress,
            message -> {
              if (!isNewerThanThePlan(message)) {
                run.add(message);
              }
              return run.changed() < limit();
            });
    if (!missing.isEmpty()) {
      String searched =
          parts.stream()
              .filter(part -> part.equals(parts.get(0)) || part.count() > 0)
              .map(MessageSource::name)
              .collect(Collectors.joining(" or "));
      throw new IOException(
          Printable.of(
              "No message %s in %s. Run 'levee browse' to list its messages."
                  .formatted(String.join(", ", missing), searched)));
    }
  }

  private int print(EditReport report) {
    output.print(report, out -> report.print(verb, out));
    return report.left().isEmpty() ? Exit.DONE : Exit.BAD;
  }
}
