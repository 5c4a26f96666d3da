package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.compatibility.fixture.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Observes the JSON of the commands that work on a stopped store, and the records of an export. */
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
    return observer.pins;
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

  private void transfer(Path store) throws IOException {
    Path export = scratch.resolve(store.getFileName() + ".jsonl");
    Path imported = scratch.resolve(store.getFileName() + "-imported");
    observe("export", "export", store, export, "--in-doubt=rollback");
    for (String line : Files.readAllLines(export)) {
      String type = new ObjectMapper().readTree(line).path("type").asText();
      pins.addAll(JsonPins.fields("export record " + type, line));
    }
    observe("import", "import", export, imported);
    observe("import --undo", "import", "--undo", imported);
  }

  private void maintain(Path store) throws IOException {
    Path backup = scratch.resolve("backup");
    Path restored = scratch.resolve("restored");
    observe("backup", "backup", store, backup);
    observe("backup --verify", "backup", "--verify", backup);
    observe("restore", "restore", backup, restored);
    observe("convert", "convert", restored, "--to=rocksdb");
    observe("repair", "repair", store, "--to", scratch.resolve("repaired"));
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
