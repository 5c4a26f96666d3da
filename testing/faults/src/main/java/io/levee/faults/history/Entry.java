package io.levee.faults.history;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * One line of the history.
 *
 * @param client the session or process that wrote it
 * @param subject a transaction, unless the event says otherwise; or {@link #NONE}
 * @param detail free text on one line
 */
public record Entry(Instant time, String client, String subject, Event event, String detail) {
  public static final String NONE = "-";

  /** Reverses {@link #toString}. */
  public static Entry parse(String line) {
    String[] fields = line.split(" ", 5);
    return new Entry(
        Instant.parse(fields[0]),
        fields[1].intern(),
        fields[2],
        Event.valueOf(fields[3]),
        fields[4]);
  }

  /** Reads the detail as items. */
  public List<Item> items() {
    return detail.isEmpty()
        ? List.of()
        : Stream.of(detail.split(" ", -1)).map(Item::parse).toList();
  }

  @Override
  public String toString() {
    return String.join(" ", time.toString(), client, subject, event.name(), detail);
  }
}
