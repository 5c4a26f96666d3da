package io.levee.cli.xa;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.HeldOutput;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PlainText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "show",
    description = "Shows a branch and its operations.",
    footer = {
      "",
      "Example:",
      "  levee xa show data/levee 7:747831:62",
      "",
      "Exit status:",
      "  0  success",
      "  2  invalid command line",
      "  3  there is no such branch, or the store could not be read"
    })
final class XaShowCommand extends Subcommand {

  private static final int PAGE = 1_000;

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      index = "0",
      description = "Broker data directory, store directory or backup.")
  private Path directory;

  @Parameters(
      paramLabel = "ID",
      index = "1",
      converter = BranchIdConverter.class,
      description = "Branch ID, as printed by 'levee xa list'.")
  private BranchId id;

  @Override
  public Integer call() throws IOException {
    StorePlace place = StorePlace.in(directory, output::warn);
    try (HeldOutput held = new HeldOutput(spec.commandLine());
        Inspection inspection = Inspection.openBriefly(place, output::progressBar);
        MessageStore store = inspection.openStore()) {
      PrintWriter out = held.holdIf(inspection.isRunning());
      BranchInfo branch = ChosenBranches.require(store.dtx(), id, place.path());
      PartIndex index = new PartIndex(store);
      if (output.isJson()) {
        printJson(branch, index, store.dtx(), out);
        return Exit.DONE;
      }
      print(branch, index, out);
      if (branch.state() == State.PREPARED) {
        Consumer<BranchOperation> line =
            each -> out.println("  " + PlainText.of(OperationLine.of(each)));
        forEachOperation(store.dtx(), id, line);
        for (BranchInfo part : index.partsOf(id)) {
          out.printf(
              Locale.ROOT,
              "part %-6d %s%n",
              BranchParts.numberOf(part.id()),
              BranchLine.of(part, System.currentTimeMillis()));
          forEachOperation(store.dtx(), part.id(), line);
        }
      } else {
        out.println("The branch is complete; its operations are no longer stored.");
      }
    }
    return Exit.DONE;
  }

  private static void print(BranchInfo branch, PartIndex index, PrintWriter out) {
    long now = System.currentTimeMillis();
    out.println("branch      " + branch.id() + index.label(branch.id()));
    out.println("state       " + BranchLine.state(branch.state()));
    out.println("prepared    " + BranchLine.instant(branch.preparedAtMillis(), now));
    branch
        .endedAtMillis()
        .ifPresent(millis -> out.println("ended       " + BranchLine.instant(millis, now)));
    out.printf(Locale.ROOT, "operations  %,d%n", branch.operations());
    out.printf(Locale.ROOT, "bytes       %,d%n", branch.bytes());
  }

  /** Streams the operations, because a branch may have millions. */
  private void printJson(BranchInfo branch, PartIndex index, DtxStore branches, PrintWriter out) {
    ObjectMapper json = new ObjectMapper();
    out.print(
        "{\"branch\": "
            + json.valueToTree(BranchFigures.of(branch, index))
            + ", \"operations\": [");
    String[] separator = {""};
    List<BranchInfo> shown = new ArrayList<>(List.of(branch));
    shown.addAll(index.partsOf(id));
    for (BranchInfo holder : shown) {
      forEachOperation(
          branches,
          holder.id(),
          each -> {
            out.println(separator[0]);
            out.print(
                "  "
                    + PlainText.of(
                        json.valueToTree(OperationFigures.of(each, holder.id())).toString()));
            separator[0] = ",";
          });
    }
    out.println();
    out.println("]}");
  }

  private static void forEachOperation(
      DtxStore branches, BranchId branch, Consumer<BranchOperation> visitor) {
    int passed = -1;
    Page<BranchOperation> page;
    do {
      page = branches.operations(branch, passed, PAGE);
      for (BranchOperation operation : page.items()) {
        visitor.accept(operation);
        passed = operation.ordinal();
      }
    } while (page.more());
  }
}
