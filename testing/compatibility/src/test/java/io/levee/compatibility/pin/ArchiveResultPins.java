package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.compatibility.Archives;
import io.levee.compatibility.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Observes the JSON of the commands that read an archive, or a store that has one. */
final class ArchiveResultPins {
  private ArchiveResultPins() {}

  static List<String> results(Path scratch) throws IOException {
    Path library = scratch.resolve("library");
    Path broker = scratch.resolve("broker");
    Archives.unpack(Resources.path("archives/library-1.zip"), library);
    Archives.unpack(Resources.path("archives/broker-1.zip"), broker);
    List<String> pins = new ArrayList<>(JsonPins.stats("stats", library.resolve("killed")));
    // Only the library's archive has a gap and a second timeline.
    pins.addAll(
        JsonPins.result("backup --verify", "backup", "--verify", library.resolve("archive")));

    Path archive = broker.resolve("archive");
    Path export = scratch.resolve("removed.jsonl");
    pins.addAll(JsonPins.result("restore", "restore", archive, scratch.resolve("restored")));
    pins.addAll(JsonPins.result("browse", "browse", archive, "orders"));
    pins.addAll(JsonPins.result("browse --removed", "browse", archive, "inbox", "--removed"));
    pins.addAll(
        JsonPins.result("export", "export", archive, export, "--destination=inbox", "--removed"));
    for (String line : Files.readAllLines(export)) {
      String type = new ObjectMapper().readTree(line).path("type").asText();
      pins.addAll(JsonPins.fields("export record " + type, line));
    }
    return pins;
  }
}
