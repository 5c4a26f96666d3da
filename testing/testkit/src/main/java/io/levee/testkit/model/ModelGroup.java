package io.levee.testkit.model;

import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.GroupOptions;
import java.util.TreeMap;

/** A group of the model: where it is, and what it has handed out. */
final class ModelGroup {

  /** A message that is handed out and not settled. */
  record Flight(long dueAtMillis, int deliveries) {}

  final TreeMap<Long, Flight> inFlight = new TreeMap<>();
  GroupOptions options;
  int id;
  long position;
  long redelivered;
  long givenUp;

  ModelGroup(int id, GroupOptions options, long position) {
    this.id = id;
    this.options = options;
    this.position = position;
  }

  ModelGroup copy() {
    ModelGroup copy = new ModelGroup(id, options, position);
    copy.inFlight.putAll(inFlight);
    copy.redelivered = redelivered;
    copy.givenUp = givenUp;
    return copy;
  }

  long committed() {
    return inFlight.isEmpty() ? position : inFlight.firstKey() - 1;
  }

  GroupInfo info(String name, long last) {
    return new GroupInfo(
        name,
        options,
        position,
        committed(),
        last - committed(),
        inFlight.size(),
        redelivered,
        givenUp);
  }
}
