package io.levee.cli.transfer;

import io.levee.cli.admin.ArchiveSelection;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.RootGuard;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.admin.WriteBack;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.message.DelayFilter;
import io.levee.cli.message.Search;
import io.levee.cli.message.Selection;
import io.levee.cli.option.DestinationNames;
import io.levee.cli.option.DestinationPattern;
import io.levee.cli.option.StoreConverter;
import io.levee.cli.transfer.dump.ExportFilter;
import io.levee.cli.transfer.dump.JsonExport;
import io.levee.cli.transfer.format.JsonLinesWriter;
import io.levee.cli.transfer.format.StorePlacement;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.kahadb.KahaDbExport;
import io.levee.cli.transfer.kahadb.Retirement;
import io.levee.cli.transfer.scan.AssumedOutcome;
import io.levee.cli.transfer.scan.ExportSource;
import io.levee.engine.EngineException;
import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.directory.StagedTarget;
import io.levee.leveldb.engine.directory.TargetChecks;
import io.levee.leveldb.engine.session.CatchUp;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code levee export}. */
@Command(
    name = "export",
    description = {
      "Writes a running or stopped store, or a backup, as JSON Lines or as a KahaDB directory. Changes no message.",
      "--kahadb retires a stopped broker's store, so that no broker delivers its messages again.",
      "From an archive it writes the messages of a range of time, including consumed ones."
    },
    footer = {
      "",
      "Examples:",
      "  levee export data/levee all.jsonl",
      "  levee export data/levee orders.jsonl --destination queue://orders",
      "  levee export data/levee dead.jsonl --destination 'DLQ.>'",
      "  levee export data/levee found.jsonl --contains C-1042",
      "  levee export data/levee --kahadb data/kahadb-new",
      "  levee export /archive lost.jsonl --destination orders --removed --since 4711",
      "",
      "Exit status:",
      "  0  the export is complete",
      "  1  it was written, but no message has one of the IDs, or one is damaged or could not be searched",
      "  2  invalid command line",
      "  3  the export failed or was refused, left no file or directory, and retired nothing"
    })
public final class ExportCommand extends Subcommand {

  private static final int BUFFER_BYTES = 256 << 10;

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      converter = StoreConverter.class,
      description = "Broker data directory, store directory, backup or archive.")
  private Path directory;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "New file to write (default: -, standard output).")
  private Path file;

  @Option(
      names = "--kahadb",
      paramLabel = "DEST",
      description = "Write a KahaDB store into this new directory instead.")
  private Path kahaDb;

  @Option(
      names = "--destination",
      paramLabel = "NAME",
      description =
          "Export only this: queue://, topic://, dlc://, log:// or collection:// and a name, or a bare name. Repeatable."
              + DestinationPattern.HELP)
  private List<String> destinations = new ArrayList<>();

  @Option(
      names = "--in-doubt",
      paramLabel = "OUTCOME",
      description =
          "For in-doubt XA branches: refuse (default), or export the state after their commit or rollback.")
  private AssumedOutcome inDoubt = AssumedOutcome.REFUSE;

  @Option(
      names = "--prioritized-topic",
      converter = DestinationNames.Topic.class,
      paramLabel = "NAME",
      description =
          "With --kahadb: a topic or wildcard whose policy has prioritizedMessages. Repeatable.")
  private List<String> prioritizedTopics = new ArrayList<>();

  @Option(
      names = "--snapshot",
      description =
          "With --kahadb: accept a running store, although the result lacks later messages. Implies --trial.")
  private boolean snapshot;

  @Option(
      names = "--trial",
      description = "With --kahadb: write a copy for a test, and do not retire the store.")
  private boolean trial;

  @Option(
      names = "--allow-incomplete",
      description =
          "With --kahadb: go on although log topics, an application's data, damaged messages or other destinations are left out, or KahaDB may lose or repeat a subscription's messages.")
  private boolean allowIncomplete;

  @Option(
      names = "--rescue",
      description =
          "Accept a cluster's node that is stopped or has no leader, although it may lack confirmed commits.")
  private boolean rescue;

  @Mixin private Selection selection;

  @Mixin private DelayFilter delays;

  @Mixin private ArchiveSelection archive;

  private ExportFilter filter;

  @Override
  public Integer call() throws Exception {
    if (kahaDb != null && file != null) {
      throw usage("Give either FILE or --kahadb, not both");
    }
    for (String option :
        List.of("--prioritized-topic", "--snapshot", "--trial", "--allow-incomplete")) {
      if (kahaDb == null && isGiven(option)) {
        throw usage(option + " needs --kahadb");
      }
    }
    Totals totals = new Totals();
    StorePlace place = StorePlace.in(directory, output::warn);
    delays.validate(spec);
    boolean archived =
        archive.appliesTo(
            place, selection.times(), spec, "--kahadb", "--in-doubt", "--delayed", "--retries");
    filter = new ExportFilter(selection, delays);
    if (filter.isPartial()) {
      if (kahaDb != null) {
        throw usage(
            "--kahadb takes no filter and no --limit, because a broker would miss the other messages. Export to a FILE instead");
      }
      totals.markPartial();
    }
    boolean piped = kahaDb == null && (file == null || StandardOutput.isNamedBy(file));
    if (!piped
        && file != null
        && archive.isOfEdit()
        && Files.isRegularFile(file)
        && Files.size(file) > 0) {
      throw new IOException(
          file
              + " already exists, so this edit may have been undone, and another export would duplicate its messages. Run only the printed resend or import, which repeats nothing that it has done.");
    }
    if (kahaDb != null) {
      RootGuard.requireOwn(kahaDb);
    }
    Path target;
    List<String> leftOut;
    Optional<Retirement> retirement;
    Optional<Rescue> rescued = CatchUp.rescueUnlessCurrent(place.path(), rescue);
    Inspection inspection =
        archived
            ? archive.open(place, destinations, selection.times(), output::progressBar)
            : open(place, piped);
    try (inspection;
        ExportSource source = ExportSource.open(inspection, destinations, inDoubt, totals);
        ProgressBar progress = output.progressBar()) {
      retirement = retirement(inspection, totals);
      target = export(source, inspection, retirement, piped, totals, progress);
      leftOut = source.leftOut();
    }
    leftOut.forEach(each -> totals.warn("Left out " + each + ", which is damaged."));
    inspection.warnings().forEach(totals::warn);
    Search search = filter.search();
    search.warnings().forEach(totals::warn);
    search.missing().forEach(id -> totals.warn("No message " + id + " was found."));
    rescued.ifPresent(each -> totals.warn(each.warning(Instant.now())));
    if (!archive.isOfEdit()) {
      inspection.snapshot().ifPresent(taken -> totals.warn(taken.staleness()));
    }
    if (piped) { // standard output carries the records
      spec.commandLine().setOut(spec.commandLine().getErr());
    }
    TransferReport report =
        TransferReport.of(place.path(), inspection.snapshot(), target, retirement, false, totals);
    report.warnings().forEach(output::warn);
    output.print(report, out -> print(report, piped, out));
    return leftOut.isEmpty() && search.missing().isEmpty() && search.undecided().isEmpty()
        ? Exit.DONE
        : Exit.BAD;
  }

  /** A broker that is switched to a KahaDB copy of a running store would lose messages. */
  private Inspection open(StorePlace place, boolean piped) throws IOException {
    if (filter.isPartial() && !piped && !isDevice()) { // it cannot block, and needs no copy
      return Inspection.openBriefly(place, output::progressBar);
    }
    if (kahaDb == null || snapshot) {
      try {
        return Inspection.open(place, piped || mayShareDisk(place.path()), output::progressBar);
      } catch (EngineException e) {
        if (e.code() != EngineException.Code.CORRUPT || place.isBackup()) {
          throw e;
        }
        // The copy of a running store needs every value, also those that are not exported.
        output.warn("The store has damage, so only what is exported is read. Run 'levee check'.");
        return Inspection.openBriefly(place, output::progressBar);
      }
    }
    return Inspection.unlessRunning(place, output::progressBar)
        .orElseThrow(() ->
            new EngineException(
                EngineException.Code.LOCKED,
                ("The store in %s is running, so a KahaDB copy would lack later messages. Stop"
                        + " the broker and export again, or add --snapshot to accept that.")
                    .formatted(place.path())));
  }

  /** Whether {@link #file} is a pipe or a device. */
  private boolean isDevice() {
    return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  /** A named pipe can lead anywhere. A missing directory is reported later. */
  private boolean mayShareDisk(Path store) throws IOException {
    if (kahaDb == null && isDevice()) {
      return true;
    }
    Path target = TargetChecks.resolve(kahaDb == null ? file : kahaDb);
    Path parent = target.getParent();
    return parent == null
        || !Files.isDirectory(parent)
        || !Files.isDirectory(store)
        || Files.getFileStore(parent).equals(Files.getFileStore(store));
  }

  /** Empty unless this is a rollback: a KahaDB that replaces the stopped store of a broker. */
  private Optional<Retirement> retirement(Inspection inspection, Totals totals) throws IOException {
    if (kahaDb == null
        || trial
        || snapshot
        || inspection.snapshot().isPresent()
        || !inspection.isBrokers()) {
      return Optional.empty();
    }
    Path store = inspection.place().path();
    if (inspection.place().isOfNode()) {
      throw new IOException(
          store
              + " belongs to a node of a cluster. It may lack messages, and the other nodes would"
              + " deliver them again. Run 'levee cluster detach' first, or add --trial for a copy"
              + " that retires nothing.");
    }
    if (!destinations.isEmpty() && !allowIncomplete) {
      throw new IOException(
          "--kahadb retires the whole store, but --destination exports only a part. Add --trial"
              + " for a copy that retires nothing, or --allow-incomplete to roll back without the"
              + " other destinations.");
    }
    Retirement retirement = Retirement.of(store);
    retirement
        .earlier()
        .map(
            "The store was already rolled back to %s. If a broker has used that directory, this copy is outdated."
                ::formatted)
        .ifPresent(totals::warn);
    return Optional.of(retirement);
  }

  @SuppressWarnings("try") // only closed
  private Path export(
      ExportSource source,
      Inspection inspection,
      Optional<Retirement> retirement,
      boolean piped,
      Totals totals,
      ProgressListener progress)
      throws Exception {
    if (piped) {
      try (Closeable syncs = WriteBack.ofStandardOutput(inspection)) {
        writeJson(source, inspection, new StandardOutput(), totals, progress);
      }
      return Path.of("-");
    }
    boolean json = kahaDb == null;
    if (json && isDevice()) {
      try (OutputStream out = Files.newOutputStream(file)) {
        writeJson(source, inspection, out, totals, progress);
      }
      return file;
    }
    if (json && Files.isDirectory(file)) {
      throw new IOException(file + " is a directory. Name a file, or use --kahadb.");
    }
    if (!json && Files.exists(kahaDb.resolve("copied-to-levee"))) {
      throw new IOException(
          kahaDb
              + " is the KahaDB directory from before the migration, and its messages are outdated. Choose a new directory.");
    }
    StagedTarget staged = StagedTarget.at(json ? file : kahaDb).copyOf(inspection.place().path());
    try (staged) {
      staged.stageBeside(!json);
      if (json) {
        try (OutputStream out =
            inspection.isRunning()
                ? new SyncingOutput(staged.partial())
                : Files.newOutputStream(staged.partial())) {
          writeJson(source, inspection, out, totals, progress);
        }
      } else {
        try (Closeable syncs = WriteBack.of(inspection, staged.partial())) {
          List<String> risks =
              new KahaDbExport(source, prioritizedTopics, allowIncomplete, totals, progress)
                  .run(staged.partial());
          if (retirement.isPresent() && !allowIncomplete && !risks.isEmpty()) {
            throw new IOException(
                String.join(" ", risks) + " Or add --allow-incomplete to roll back all the same.");
          }
        }
      }
      progress.progress("Syncing", 0, 0);
      if (retirement.isPresent()) {
        requireNoDamage(source.leftOut());
        retirement.get().before(staged::commit, staged.path());
      } else {
        staged.commit();
      }
    } catch (IOException e) {
      throw new IOException(
          "Cannot export to " + (json ? file : kahaDb) + ": " + e.getMessage(), e);
    }
    return staged.path();
  }

  private void requireNoDamage(List<String> leftOut) throws IOException {
    if (!leftOut.isEmpty() && !allowIncomplete) {
      throw new IOException(
          ("It would lack %s, such as %s. Add --allow-incomplete to roll back without what is"
                  + " damaged, or --trial for a copy that retires nothing.")
              .formatted(Plural.of(leftOut.size(), "damaged record"), leftOut.get(0)));
    }
  }

  private void writeJson(
      ExportSource source,
      Inspection inspection,
      OutputStream out,
      Totals totals,
      ProgressListener progress)
      throws IOException {
    StorePlacement layout =
        inspection.isBrokers() ? StorePlacement.BROKER : StorePlacement.EMBEDDED;
    new JsonExport(
            source,
            filter,
            new JsonLinesWriter(new BufferedOutputStream(out, BUFFER_BYTES)),
            totals,
            progress)
        .run(layout);
  }

  private void print(TransferReport report, boolean piped, PrintWriter out) {
    String target = PlainText.of(report.target());
    out.println("Exported " + report.summary() + (piped ? "." : " to " + target));
    if (report.partial()) {
      out.println("The export is partial: it has only the messages that the filters chose.");
    }
    if (report.retired() != null) {
      out.println("In activemq.xml, replace Levee's bean in <persistenceAdapter> with:");
      out.println("  <kahaDB directory=\"" + attribute(target) + "\"/>");
      out.println("KahaDB keeps scheduled jobs in a directory of their own. On <broker>, set:");
      out.println(
          "  "
              + (report.jobs() > 0 ? "schedulerSupport=\"true\" " : "")
              + "schedulerDirectory=\""
              + attribute(PlainText.of(Path.of(report.target(), KahaDbExport.SCHEDULER).toString()))
              + "\"");
      out.println(
          "Retired the Levee store: no broker starts on it. Until a broker has used the export, you can give this rollback up: delete the export and "
              + PlainText.of(report.retired()));
    } else if (kahaDb != null) {
      out.println("No store was retired, so the source can deliver the same messages.");
    }
  }

  private static String attribute(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
