package io.levee.cli.admin;

import io.levee.cli.console.Exit;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.console.Printable;
import io.levee.cli.console.ProgressBar;
import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreCheck;
import io.levee.leveldb.StoreOptions;
import io.levee.store.MessageStore;
import io.levee.store.ProgressListener;
import io.levee.store.StoreException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description = "Verifies every record of a store that is not in use. Changes nothing.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      CheckCommand.ADVICE,
      "",
      "Example:",
      "  levee check data/levee",
      "",
      "Exit status:",
      "  0  no faults found",
      "  1  the store is damaged, or holds an incomplete migration",
      "  2  invalid command line",
      "  3  the store could not be checked"
    })
public final class CheckCommand implements Callable<Integer> {

  static final String ADVICE =
      "If the store is damaged, restore a backup or run 'levee repair DIR --to NEWDIR'.";

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      defaultValue = "levee-data",
      description = "Broker data directory or store directory (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Mixin private Output output;

  /** The result. A check stops after 100 faults. */
  record Report(String directory, boolean ok, List<String> faults) {
    void print(PrintWriter out) {
      faults.forEach(fault -> out.println(Printable.of(fault)));
      String count = ok ? "no faults" : Plural.of(faults.size(), "fault");
      out.println(count + " in " + Printable.of(directory));
    }
  }

  /** What a check found. An incomplete migration is a fault, but not one that a repair fixes. */
  private record Findings(List<String> faults, boolean damaged) {}

  @Override
  public Integer call() throws Exception {
    StorePlace place = StorePlace.in(directory, output::warn);
    Findings found;
    try (ProgressBar bar = output.progressBar()) {
      found = check(place, bar);
    }
    Report report = new Report(place.path().toString(), found.faults().isEmpty(), found.faults());
    output.print(report, report::print);
    if (found.damaged()) {
      output.warn(ADVICE);
    }
    return report.ok() ? Exit.DONE : Exit.BAD;
  }

  /** The faults of a store. One that is too damaged to be opened has at least that fault. */
  public static List<String> faults(StorePlace place) throws Exception {
    return check(place, ProgressListener.NONE).faults();
  }

  private static Findings check(StorePlace place, ProgressListener progress) {
    try (Engine engine = place.openEngineReadOnly()) {
      List<String> faults = StoreCheck.faults(engine, progress);
      if (!faults.isEmpty()) {
        return new Findings(faults, true);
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
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
      return new Findings(List.of(e.detail()), true);
    }
  }
}
