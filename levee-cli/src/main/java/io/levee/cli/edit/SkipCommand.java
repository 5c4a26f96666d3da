package io.levee.cli.edit;

import io.levee.activemq.admin.OfflineStore;
import io.levee.cli.admin.Inspection;
import io.levee.cli.admin.OnlineEditor;
import io.levee.cli.admin.OnlineOption;
import io.levee.cli.admin.StorePlace;
import io.levee.cli.console.ErrorLine;
import io.levee.cli.console.Exit;
import io.levee.cli.console.Plural;
import io.levee.cli.console.Subcommand;
import io.levee.cli.option.StoreConverter;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.damage.DamagedRecords;
import io.levee.leveldb.damage.DamagedRecords.Damaged;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.Subject;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.read.DelayedJobs;
import io.levee.store.Bytes;
import io.levee.store.PlainText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** Asks no question, because it destroys nothing and touches no readable message. */
@Command(
    name = "skip",
    description = "Sets aside a damaged message that has paused a destination.",
    footer = {
      "",
      "It also takes the damaged messages that directly follow. None is deleted.",
      "",
      "Examples:",
      "  levee skip data/levee 20000000010100000000000001f5 --online",
      "",
      "Exit status:",
      "  0  success",
      "  1  the record is not damaged, or is gone",
      "  2  invalid command line",
      "  3  failed"
    })
public final class SkipCommand extends Subcommand {

  /** The JSON output. {@code setAside} counts messages, jobs, or a log topic's record batches. */
  record Report(long setAside) {}

  @Parameters(
      paramLabel = "DIR",
      converter = StoreConverter.class,
      index = "0",
      description = "Broker data directory or store directory.")
  private Path directory;

  @Parameters(
      paramLabel = "RECORD",
      index = "1",
      description = "The record's key, from the command in the broker's error.")
  private String record;

  @Mixin private OnlineOption online;

  private List<String> names = List.of();

  @Override
  public Integer call() throws IOException {
    if (!record.matches("(\\p{XDigit}{2}){1,1024}")) {
      throw usage(
          "RECORD must be hexadecimal. Copy the command from the broker's error: grep 'levee skip' data/activemq.log");
    }
    Bytes key = Bytes.fromHex(record);
    StorePlace place = StorePlace.in(directory, output::warn);
    Optional<Inspection> running = online.openIfRunning(place);
    Report report = new Report(running.isPresent() ? skip(running.get(), key) : skip(place, key));
    output.print(report, out -> print(report, out));
    return report.setAside() > 0 ? Exit.DONE : Exit.BAD;
  }

  /** The way on for a {@code command} that has stopped at a damaged message of a broker. */
  public static Optional<String> advice(Exception failure, CommandSpec command) {
    if (!Set.of("browse", "export", "delete", "purge", "remove", "move", "retry")
            .contains(command.name())
        || !(command.positionalParameters().get(0).getValue() instanceof Path directory)
        || !(directory.endsWith(BrokerLayout.STORE)
            || Files.isDirectory(directory.resolve(BrokerLayout.STORE)))
        || ErrorLine.of(failure).contains(DamagedRecords.CHANNEL.toString())) {
      return Optional.empty();
    }
    return DamagedRecords.namedBy(failure)
        .filter(damaged -> damaged.operation().isEmpty())
        .map(damaged ->
            "To set it aside and go on, run: levee skip %s %s --online"
                .formatted(PlainText.quote(directory.toString()), damaged.key().toHex()));
  }

  /** Notes the names while the messages are still in their places. */
  private List<Damaged> find(LevelDbMessageStore store, Bytes key) {
    DamagedRecords records = store.damagedRecords();
    List<Damaged> found =
        records.findFrom(key, new OfflineStore(store).newMessageCodec()::unmarshal);
    names = found.stream().map(records::describe).toList();
    return found;
  }

  private long skip(Inspection running, Bytes key) throws IOException {
    try (running;
        LevelDbMessageStore snapshot = running.openStore()) {
      requireBroker(running);
      find(snapshot, key);
      Edit edit = new Edit(Operation.of(Operation.Action.DELETE, new Subject.Damaged(key)));
      new OnlineEditor(running).apply(List.of(edit));
      return edit.changed();
    }
  }

  private long skip(StorePlace place, Bytes key) throws IOException {
    place.requireWritable();
    try (Inspection stopped = OnlineOption.whileStopped(() -> Inspection.ofStopped(place))) {
      requireBroker(stopped);
    }
    try (LevelDbMessageStore store = (LevelDbMessageStore) place.open(DelayedJobs::pauseAll)) {
      List<Damaged> found = find(store, key);
      if (!found.isEmpty()) {
        store.damagedRecords().setAside(found);
      }
      return found.size();
    }
  }

  /** An application's messages would all look undecodable. */
  private static void requireBroker(Inspection inspection) throws IOException {
    if (!inspection.isBrokers()) {
      throw new IOException(
          inspection.place().path() + " is not a broker's store. Use 'levee repair'.");
    }
  }

  private void print(Report report, PrintWriter out) {
    if (report.setAside() == 0) {
      out.println(
          "Nothing was changed: the record is readable, gone or already set aside, or an in-doubt XA branch must end first.");
    } else {
      out.println("Set aside " + Plural.of(report.setAside(), "damaged record") + ".");
      names.stream().limit(report.setAside()).forEach(name -> out.println("  " + name));
      out.println(
          "The store keeps the damaged bytes. Run 'levee check' to see what remains to repair.");
    }
  }
}
