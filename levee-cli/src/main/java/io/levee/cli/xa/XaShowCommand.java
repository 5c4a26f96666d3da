package io.levee.cli.xa;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.activemq.StoredHeader;
import io.levee.activemq.schema.BranchParts;
import io.levee.activemq.schema.PartIndex;
import io.levee.cli.admin.BranchPages;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.StoreFigures;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.Exit;
import io.levee.cli.console.HeldOutput;
import io.levee.cli.console.Plural;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.cli.xa.ChosenBranches.BranchIdConverter;
import io.levee.store.BranchId;
import io.levee.store.BranchInfo;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation;
import io.levee.store.Bytes;
import io.levee.store.DtxStore;
import io.levee.store.MessageStore;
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
        Consumer<BranchOperation> printer = each -> out.println("  " + PlainText.of(line(each)));
        BranchPages.forEachOperation(store.dtx(), id, printer);
        for (BranchInfo part : index.partsOf(id)) {
          out.printf(
              Locale.ROOT,
              "part %-6d %s%n",
              BranchParts.numberOf(part.id()),
              BranchLine.of(part, System.currentTimeMillis()));
          BranchPages.forEachOperation(store.dtx(), part.id(), printer);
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
      BranchPages.forEachOperation(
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

  /** Its place in the transaction, what it will do, with what, and how much that is. */
  private static String line(BranchOperation operation) {
    StringBuilder line = new StringBuilder();
    line.append(operation.ordinal()).append("  ").append(kind(operation.kind())).append(' ');
    line.append(operation.place());
    operation.position().ifPresent(position -> line.append(" at ").append(position));
    operation
        .subscription()
        .ifPresent(name -> line.append(" for ").append(StoreFigures.readable(name)));
    operation.target().ifPresent(target -> line.append(" to ").append(target));
    line.append(", ").append(Plural.of(operation.bytes(), "byte"));
    operation.header().ifPresent(header -> line.append(message(header, operation.bytes())));
    return line.toString();
  }

  private static String kind(BranchOperation.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Its JMS id; of a message that an application made itself, what it consists of. */
  private static String message(Bytes header, long bytes) {
    return StoredHeader.messageId(header)
        .map(id -> ", JMS message " + id)
        .orElseGet(() ->
            String.format(
                Locale.ROOT, " (header %,d, body %,d)", header.size(), bytes - header.size()));
  }

  /** An operation as {@code levee xa show --json} prints it. What does not apply is left out. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record OperationFigures(
      int ordinal,
      String kind,
      String place,
      String position,
      String subscription,
      String target,
      String messageId,
      long bytes,
      Integer part) {

    static OperationFigures of(BranchOperation operation, BranchId branch) {
      return new OperationFigures(
          operation.ordinal(),
          operation.kind().name(),
          operation.place(),
          operation.position().map(Object::toString).orElse(null),
          operation.subscription().map(StoreFigures::readable).orElse(null),
          operation.target().map(Object::toString).orElse(null),
          operation.header().flatMap(StoredHeader::messageId).orElse(null),
          operation.bytes(),
          BranchParts.isPart(branch) ? BranchParts.numberOf(branch) : null);
    }
  }
}
