package io.levee.faults.store;

import io.levee.faults.store.child.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Builds the output of a child process for tests. */
public final class Events {

  private Events() {}

  /** Parses lines that are separated by "|". */
  public static List<Event> of(String lines) {
    return Arrays.stream(lines.split("\\|", -1)).map(Event::parse).toList();
  }

  /** A complete read of a store. Each entry is a name and a fingerprint. */
  public static List<Event> read(String... entries) {
    List<Event> events = new ArrayList<>(of("READ_START "));
    Arrays.stream(entries).forEach(entry -> events.add(new Event(Event.Type.ENTRY, entry)));
    events.addAll(of("READ_END "));
    return events;
  }
}
