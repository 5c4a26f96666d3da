package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.compatibility.Archives;
import io.levee.compatibility.LeveeCommand;
import io.levee.compatibility.Resources;
import io.levee.compatibility.fixture.Fixture;
import io.levee.engine.Batch;
import io.levee.engine.Durability;
import io.levee.engine.Engine;
import io.levee.leveldb.key.Keys;
import io.levee.store.LostMessage;
import io.levee.store.RepairReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Observes the JSON of the commands that work on a stopped store, a backup or an archive, and the
 * records of an export.
 */
final class StoreResultPins {
  private final List<String> pins = new ArrayList<>();
  private final Path scratch;

  private StoreResultPins(Path scratch) {
    this.scratch = scratch;
  }

  static List<String> results(Path scratch) throws IOException {
    StoreResultPins observer = new StoreResultPins(scratch);
    Path library = observer.copy("library");
    Path broker = observer.copy("broker");
    observer.inspect(library, broker);
    observer.transfer(library);
    observer.transfer(broker);
    observer.maintain(broker);
    observer.edit(library, broker);
    observer.rarerStates();
    observer.delayedJobs();
    observer.repairWithLosses();
    observer.skip();
    return observer.pins;
  }

  /** The commands that read an archive, or a store that has one. */
  static List<String> archiveResults(Path scratch) throws IOException {
    StoreResultPins observer = new StoreResultPins(scratch);
    observer.readArchives();
    return observer.pins;
  }

  private void readArchives() throws IOException {
    Path library = unpack("archives/library-1");
    Path archive = unpack("archives/broker-1").resolve("archive");
    pins.addAll(JsonPins.stats("stats", library.resolve("killed")));
    // Only the library's archive has a gap and a second timeline.
    observe("backup --verify", "backup", "--verify", library.resolve("archive"));

    Path export = scratch.resolve("removed.jsonl");
    observe("restore", "restore", archive, scratch.resolve("restored"));
    observe("browse", "browse", archive, "orders");
    observe("browse --removed", "browse", archive, "inbox", "--removed");
    observe("export", "export", archive, export, "--destination=inbox", "--removed");
    observeRecords(export);
  }

  private Path copy(String writer) throws IOException {
    Path copy = scratch.resolve(writer);
    Fixture fixture = new Fixture("format-2", writer, "closed");
    fixture.copyTo(copy);
    fixture.makeWritable(copy);
    return copy;
  }

  private void inspect(Path library, Path broker) throws IOException {
    observe("check", "check", broker);
    for (String source :
        List.of("queue://orders", "queue://source", "dlc://dead", "log://events")) {
      observe("browse embedded " + source, "browse", library, source);
    }
    for (String source : List.of("queue://orders", "log://news", "scheduler://JMS")) {
      observe("browse " + source, "browse", broker, source);
    }
    observe("browse with more", "browse", broker, "queue://tail", "--limit=1");
    observe("xa show", "xa", "show", library, "7:7072657061726564:71");
    observe("xa show", "xa", "show", broker, "7:6669727374:01");
  }

  /**
   * Fields that appear only with delayed jobs, parts, priorities, filters, migration notes or an
   * older encoding.
   */
  private void rarerStates() throws IOException {
    export(unpack("directories/delays-1").resolve("store"));
    export(unpack("directories/migration-notes-1"));

    export(unpack("directories/priorities-1-4e255ec").resolve("store"));
    Path partial = scratch.resolve("partial.jsonl");
    Path deliveries = unpack("directories/deliveries-1-4e255ec").resolve("broker");
    observe(
        "export",
        "export",
        deliveries,
        partial,
        "--in-doubt=commit",
        "--destination=parked",
        "--contains=alert");
    observeRecords(partial);
    Path parts = unpack("directories/broker-state-2");
    observe("xa list with parts", "xa", "list", parts);
    observe("xa show with parts", "xa", "show", parts, "7:696e207061727473:01");

    Path jobs = scratch.resolve("openwire-6");
    LeveeCommand.run("import", unpack("exports/e8ec430").resolve("openwire-6.jsonl"), jobs);
    export(jobs);
  }

  private void delayedJobs() throws IOException {
    Path store = scratch.resolve("delayed-jobs");
    Fixture fixture = new Fixture("format-2-e8ec430", "library", "closed");
    fixture.copyTo(store);
    fixture.makeWritable(store);
    observe("browse --delayed", "browse", store, "queue://jobs", "--delayed");
    observe("browse --retries", "browse", store, "queue://jobs", "--retries");
    observe("run-now", "run-now", store, "queue://jobs", "--all", "--yes");
  }

  private void repairWithLosses() throws IOException {
    Path damaged = scratch.resolve("damaged");
    Path repaired = scratch.resolve("damaged-repaired");
    Fixture fixture = new Fixture("format-2", "library", "closed");
    fixture.copyTo(damaged);
    try (Engine engine = fixture.openEngine(damaged)) {
      Batch loss = new Batch();
      loss.delete(Keys.entry(2, 0, 4));
      engine.write(loss, Durability.SYNC);
    }
    String result = LeveeCommand.runExpecting(1, "repair", damaged, "--to", repaired, "--json");
    List<String> fields = new ArrayList<>(JsonPins.fields("repair with losses", result));
    for (String line : Files.readAllLines(repaired.resolve(RepairReport.LOST_FILE))) {
      fields.addAll(JsonPins.fields(RepairReport.LOST_FILE, line));
    }
    // This damage yields neither a range nor a message id.
    LostMessage range =
        new LostMessage(
            RepairReport.Kind.DESTINATION,
            Optional.of("orders"),
            OptionalInt.of(0),
            OptionalLong.of(1),
            OptionalLong.of(2),
            Optional.empty(),
            Optional.of("id"),
            false,
            "reason");
    String json = new ObjectMapper().writeValueAsString(range.fields());
    fields.addAll(JsonPins.fields(RepairReport.LOST_FILE, json));
    // A later repair may know more.
    fields.stream().filter(pin -> !pin.endsWith(": NULL")).forEach(pins::add);
  }

  private void skip() throws IOException {
    Path broker = scratch.resolve("skip");
    Fixture fixture = new Fixture("format-2", "broker", "closed");
    fixture.copyTo(broker);
    fixture.makeWritable(broker);
    // No record has this key, so nothing is set aside.
    pins.addAll(
        JsonPins.fields("skip", LeveeCommand.runExpecting(1, "skip", broker, "00", "--json")));
  }

  private Path unpack(String archive) throws IOException {
    Path copy = scratch.resolve(archive);
    Archives.unpack(Resources.path(archive + ".zip"), copy);
    return copy;
  }

  private Path export(Path store) throws IOException {
    Path export = Files.createTempDirectory(scratch, "export").resolve("all.jsonl");
    observe("export", "export", store, export, "--in-doubt=rollback");
    observeRecords(export);
    return export;
  }

  private void observeRecords(Path export) throws IOException {
    for (String line : Files.readAllLines(export)) {
      String type = new ObjectMapper().readTree(line).path("type").asText();
      pins.addAll(JsonPins.fields("export record " + type, line));
    }
  }

  private void transfer(Path store) throws IOException {
    Path imported = scratch.resolve(store.getFileName() + "-imported");
    observe("import", "import", export(store), imported);
    observe("import --undo", "import", "--undo", imported);
  }

  private void maintain(Path store) throws IOException {
    Path backup = scratch.resolve("backup");
    Path restored = scratch.resolve("restored");
    observe("backup", "backup", store, backup);
    observe("backup --verify", "backup", "--verify", backup);
    inspectBackup(backup);
    observe("restore", "restore", backup, restored);
    observe("convert", "convert", restored, "--to=rocksdb");
    observe("repair", "repair", store, "--to", scratch.resolve("repaired"));
  }

  /** A running store has the same fields. */
  private void inspectBackup(Path backup) throws IOException {
    pins.addAll(JsonPins.stats("stats of a backup", backup));
    observe("check of a backup", "check", backup);
    observe("browse of a backup", "browse", backup, "queue://tail");
    observe("xa list of a backup", "xa", "list", backup);
    observe("xa show of a backup", "xa", "show", backup, "7:6669727374:01");
    observe(
        "export of a backup",
        "export",
        backup,
        scratch.resolve("backup.jsonl"),
        "--in-doubt=rollback");
  }

  private void edit(Path library, Path broker) throws IOException {
    observe("move", "move", broker, "tail", "--to=parked", "--all", "--limit=1", "--yes");
    observe("delete", "delete", broker, "orders", "--selector=quantity = 3", "--yes");
    observe("purge", "purge", broker, "tail", "--yes");
    observe("dlq retry", "dlq", "retry", library, "dlc://dead", "--all", "--yes");
    observe("xa commit", "xa", "commit", broker, "7:6669727374:01", "--yes");
    observe("xa rollback", "xa", "rollback", broker, "--all", "--yes");
    observe("xa forget", "xa", "forget", broker, "--all");
  }

  private void observe(String source, Object... arguments) throws IOException {
    pins.addAll(JsonPins.result(source, arguments));
  }
}
