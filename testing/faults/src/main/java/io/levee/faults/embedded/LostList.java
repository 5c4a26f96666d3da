package io.levee.faults.embedded;

import io.levee.faults.embedded.child.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file {@code levee.lost.jsonl} of a repaired store. */
final class LostList {

  private static final Pattern FIELD =
      Pattern.compile("\"(\\w+)\"\\s*:\\s*(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|([\\w-]+))");

  /** The fields of each line. A JSON null is the empty text. */
  private final List<Map<String, String>> lines;

  LostList(List<String> json) {
    this.lines = json.stream().map(LostList::fields).toList();
  }

  /** A store without the file has an empty list. */
  static LostList read(Path store) throws IOException {
    Path file = store.resolve("levee.lost.jsonl");
    return new LostList(Files.exists(file) ? Files.readAllLines(file) : List.of());
  }

  private static Map<String, String> fields(String line) {
    Map<String, String> fields = new HashMap<>();
    for (Matcher field = FIELD.matcher(line); field.find(); ) {
      String word = field.group(3);
      fields.put(field.group(1), word == null ? field.group(2) : word.equals("null") ? "" : word);
    }
    return fields;
  }

  boolean hasMessageId(String jmsId) {
    return lines.stream().anyMatch(line -> jmsId.equals(line.get("messageId")));
  }

  /** Returns whether a line stands for delayed messages or for the operations of a branch. */
  boolean coversWaitingMessages() {
    return lines.stream()
        .anyMatch(line -> line.getOrDefault("kind", "").matches("DELAYED_JOB|COLLECTION|BRANCH"));
  }

  /** Returns whether a line names the position, alone or in a range, and no other JMS id. */
  boolean covers(String queue, Census.Position position, String jmsId) {
    return lines.stream()
        .filter(line -> isDestination(line.getOrDefault("destination", ""), queue, position))
        .filter(line -> List.of("", "" + position.lane()).contains(line.getOrDefault("lane", "")))
        .filter(line -> hasSequence(line, position.sequence()))
        .map(line -> line.getOrDefault("messageId", ""))
        .anyMatch(named -> named.isEmpty() || jmsId.isEmpty() || named.equals(jmsId));
  }

  /** Returns whether a line says that whole destinations may be lost without a trace. */
  boolean coversUnknownQueues() {
    return lines.stream()
        .anyMatch(
            line -> "DESTINATION".equals(line.get("kind")) && "".equals(line.get("destination")));
  }

  private static boolean isDestination(String named, String queue, Census.Position position) {
    String name = named.replaceFirst("^queue://", "");
    return name.equals(queue) || name.equals(Names.LOST_AND_FOUND + position.destination());
  }

  private static boolean hasSequence(Map<String, String> line, long sequence) {
    String first = line.getOrDefault("sequence", "");
    String last = line.getOrDefault("lastSequence", first);
    return !first.isEmpty()
        && Long.parseLong(first) <= sequence
        && (last.isEmpty() || sequence <= Long.parseLong(last));
  }
}
