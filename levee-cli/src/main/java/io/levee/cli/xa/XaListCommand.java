package io.levee.cli.xa;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.HeldOutput;
import io.levee.cli.console.Output;
import io.levee.cli.console.Plural;
import io.levee.cli.option.StoreConverter;
import io.levee.store.BranchInfo.State;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import io.levee.store.PlainText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    description = "Lists in-doubt and heuristically completed branches.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  levee xa list data/levee",
      "",
      "Exit status:",
      "  0  success",
      "  2  invalid command line",
      "  3  the store could not be read"
    })
final class XaListCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      arity = "0..1",
      defaultValue = "levee-data",
      description = "Broker data directory, store directory or backup (default: ${DEFAULT-VALUE}).")
  private Path directory;

  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    StorePlace place = StorePlace.in(directory, line -> err.println(PlainText.of(line)));
    try (HeldOutput held = new HeldOutput(spec.commandLine());
        Inspection inspection = Inspection.openBriefly(place, () -> Output.progressBarOn(err));
        MessageStore store = inspection.openStore()) {
      PrintWriter out = held.holdIf(inspection.isRunning());
      PartIndex index = new PartIndex(store);
      if (json) {
        printJson(store.dtx(), index, out);
      } else {
        print(store.dtx(), index, place.path(), out);
      }
    }
    return Exit.DONE;
  }

  private static void print(DtxStore branches, PartIndex index, Path path, PrintWriter out) {
    long now = System.currentTimeMillis();
    BranchPages.forEach(
        branches, branch -> out.println(BranchLine.of(branch, now) + index.label(branch.id())));
    long inDoubt = BranchPages.count(branches, branch -> branch.state() == State.PREPARED);
    long all = BranchPages.count(branches, branch -> true);
    out.println(
        all == 0
            ? "no branches in " + path
            : "%s in %s: %,d in doubt, %,d heuristically completed"
                .formatted(Plural.ofBranches(all), path, inDoubt, all - inDoubt));
  }

  private static void printJson(DtxStore branches, PartIndex index, PrintWriter out)
      throws IOException {
    ObjectMapper mapper =
        new ObjectMapper()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
    try (SequenceWriter array = mapper.writer().writeValuesAsArray(out)) {
      for (BranchPages pages = new BranchPages(branches); pages.hasNext(); ) {
        array.write(BranchFigures.of(pages.next(), index));
      }
    }
    out.println();
  }
}
