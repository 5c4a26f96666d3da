package io.levee.cli.edit;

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
import io.levee.cli.message.MessageSource;
import io.levee.cli.message.Selection;
import io.levee.engine.Engine;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.MessageStore;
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
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * What all edits share. Each is first planned on the store opened read-only, so a dry run, a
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
      index = "0",
      description = "Broker data directory or store directory.")
  private Path directory;

  @Option(names = "--dry-run", description = "Report what would change, and write nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Skip the confirmation. Required without a terminal.")
  private boolean yes;

  @Mixin private DelayFilter filter;

  @Mixin private Output output;

  @Spec private CommandSpec spec;

  private final Verb verb;
  private EditRun writing;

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

  /** Does the whole edit in one step, if that is possible. */
  Optional<LongSupplier> shortcut(MessageSource source) {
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
    if (!dryRun) {
      place.requireSingleStore();
    }
    Engine engine = place.openEngineReadOnly();
    try (MessageStore store = place.openReadOnly(engine)) {
      inspect(engine);
      EditReport plan = run(store, selection, true);
      if (dryRun || plan.changed() == 0) {
        return print(dryRun ? plan : plan.asDone());
      }
      if (!yes && !confirm(plan)) {
        output.warn("Cancelled. No message was changed.");
        return Exit.FAILED;
      }
    }
    return write(place, selection);
  }

  private boolean confirm(EditReport plan) throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    plan.print(verb, err);
    return Confirmation.given("This cannot be undone.", System.in, err);
  }

  private int write(StorePlace place, Selection selection) throws IOException {
    EditReport report;
    // What is due was planned as delayed, so it must not join its queue or log topic meanwhile.
    try (MessageStore store = place.open(DelayedJobs::pauseAll)) {
      report = run(store, selection, false);
    } catch (IOException | UncheckedIOException | StoreException e) {
      if (writing == null || writing.committed() == 0) {
        throw e;
      }
      output.warn(
          "%s: %s %s before this error: %s"
              .formatted(
                  spec.qualifiedName(),
                  verb.past(),
                  Plural.of(writing.committed(), "message"),
                  ErrorLine.of(e)));
      return Exit.BAD;
    }
    return print(report);
  }

  private EditReport run(MessageStore store, Selection selection, boolean planning)
      throws IOException {
    MessageSource source = source(store);
    Optional<MessageSource> narrowed = filter.narrow(source);
    List<MessageSource> parts =
        narrowed.isPresent() ? List.of(narrowed.get()) : parts(source, selection);
    Optional<LongSupplier> shortcut = narrowed.isPresent() ? Optional.empty() : shortcut(source);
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
        long count = planning ? all : shortcut.get().getAsLong();
        return EditReport.ofPurge(source.name(), planning, count, delayed, retries)
            .keepingDelayed(kept);
      }
      EditRun run = new EditRun(store, action(store, source), planning);
      writing = planning ? null : run;
      select(selection, parts, progress, run);
      return run.finish(source.name()).keepingDelayed(kept);
    }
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
              run.add(message);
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
