package io.levee.faults.clients.oracle;

import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.util.ArrayList;
import java.util.List;

/** The journal's entries about one message. */
final class Trail {

  private final List<Entry> entries = new ArrayList<>();

  void add(Entry entry) {
    entries.add(entry);
  }

  List<Entry> all(Event event) {
    return entries.stream().filter(entry -> entry.event() == event).toList();
  }

  int count(Event event) {
    return all(event).size();
  }

  boolean has(Event event) {
    return entries.stream().anyMatch(entry -> entry.event() == event);
  }

  /** Returns whether the campaign has consumed the message. */
  boolean wasCollected() {
    return has(Event.ARRIVED) || has(Event.DEAD_LETTERED);
  }
}
