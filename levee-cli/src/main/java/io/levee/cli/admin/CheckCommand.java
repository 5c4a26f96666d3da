package io.levee.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.ProgressBar;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.leveldb.damage.LeftOut;
import io.levee.leveldb.key.Seal;
import io.levee.leveldb.tools.check.StoreScan;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description =
        "Verifies every record of a running or stopped store, or a backup. Changes nothing.",
    footer = {
      "",
      CheckCommand.ADVICE,
      "",
      "Example:",
      "  levee check data/levee",
      "",
      "Exit status:",
      "  0  no faults found",
      "  1  the store or backup is damaged, or holds an incomplete migration",
      "  2  invalid command line",
      "  3  the store could not be checked"
    })
public final class CheckCommand extends Subcommand {

  static final String ADVICE =
      "If the store is damaged, restore a backup or run 'levee repair DIR --to NEWDIR'.";

  private static final String RUNNING_SCOPE =
      "Checked: the checksums and consistency of the records, as the running store reads them,"
          + " partly from its memory. Not checked: the files that a restart reads. For those,"
          + " check the stopped store.";
  private static final String RUNNING_CUT_SHORT =
      "The running store's snapshot ended at this fault, and the rest was not checked. For all"
          + " faults, check the stopped store.";
  private static final String BACKUP_SCOPE =
      "Checked: every file of the backup, and the checksums and consistency of its records.";
  private static final String BACKUP_CUT_SHORT = "The rest of the backup was not checked.";

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      arity = "0..1",
      defaultValue = "levee-data",
      description = "Broker data directory, store directory or backup (default: ${DEFAULT-VALUE}).")
  private Path directory;

  /**
   * The result. A check stops after 100 faults.
   *
   * @param snapshot null for a stopped store, and if no snapshot could be read
   * @param scope what was verified of a running store or a backup; otherwise null
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Report(
      String directory, boolean ok, List<String> faults, SnapshotInfo snapshot, String scope) {
    void print(PrintWriter out) {
      faults.forEach(fault -> out.println(PlainText.of(fault)));
      String count = ok ? "no faults" : Plural.of(faults.size(), "fault");
      String checked = snapshot == null ? directory : snapshot.describe(Path.of(directory));
      out.println(count + " in " + PlainText.of(checked));
      if (scope != null) {
        out.println(scope);
      }
    }
  }

  /** What a check found. An incomplete migration is a fault, but not one that a repair fixes. */
  private record Findings(List<String> faults, boolean damaged) {}

  @Override
  public Integer call() throws Exception {
    StorePlace place = StorePlace.in(directory, output::warn);
    boolean backup = place.isBackup();
    boolean stopped = true;
    SnapshotInfo snapshot = null;
    String scope = null;
    Findings found;
    try {
      Optional<Inspection> files = Inspection.ifStopped(place);
      stopped = files.isPresent();
      try (Inspection inspection =
              stopped ? files.get() : Inspection.ofSnapshot(place, false, output::progressBar);
          ProgressBar bar = output.progressBar()) {
        snapshot = inspection.snapshot().orElse(null);
        found = check(inspection, bar);
      }
      if (!stopped) {
        scope = backup ? BACKUP_SCOPE : RUNNING_SCOPE;
      }
    } catch (EngineException e) {
      found = unreadable(e);
      if (!stopped) {
        scope = backup ? BACKUP_CUT_SHORT : RUNNING_CUT_SHORT;
      }
    }
    Report report =
        new Report(
            place.path().toString(), found.faults().isEmpty(), found.faults(), snapshot, scope);
    output.print(report, report::print);
    if (found.damaged() && !backup) {
      output.warn(ADVICE);
    }
    return report.ok() ? Exit.DONE : Exit.BAD;
  }

  /** The faults of a stopped store. One that is too damaged to be opened has that fault. */
  public static List<String> faults(StorePlace place) throws Exception {
    try (Inspection inspection = Inspection.ofStopped(place)) {
      return check(inspection, ProgressListener.NONE).faults();
    } catch (EngineException e) {
      return unreadable(e).faults();
    }
  }

  private static Findings check(Inspection inspection, ProgressListener progress) {
    StorePlace place = inspection.place();
    Engine engine = inspection.engine();
    List<String> faults = StoreCheck.faults(engine, progress);
    if (!faults.isEmpty()) {
      return inspection.backup().isPresent() && lacksOnlySkipped(engine, place)
          ? new Findings(List.of(), false)
          : new Findings(faults, true);
    }
    try (MessageStore store = LevelDbMessageStore.openReadOnly(engine, StoreOptions.DEFAULT)) {
      return new Findings(place.incompleteMigration(store).stream().toList(), false);
    } catch (StoreException e) { // as with a store that was killed before its first record
      if (e.code() == StoreException.Code.CORRUPT) {
        return new Findings(List.of(e.getMessage()), true);
      }
      place.warnOfUnknownMigration(e);
      return new Findings(List.of(), false);
    }
  }

  /** The counters of such a backup cannot match, and a restore rebuilds them. */
  private static boolean lacksOnlySkipped(Engine backup, StorePlace place) {
    List<String> leftOut = new ArrayList<>();
    boolean intact =
        backup.scan(
            StoreScan.EVERYTHING,
            (key, value) ->
                Seal.isIntact(key, value)
                    || LeftOut.warning(key, value).map(leftOut::add).isPresent());
    leftOut.forEach(place.warnings());
    return intact && !leftOut.isEmpty();
  }

  private static Findings unreadable(EngineException e) {
    if (e.code() != EngineException.Code.CORRUPT) {
      throw e;
    }
    return new Findings(List.of(e.detail()), true);
  }
}
