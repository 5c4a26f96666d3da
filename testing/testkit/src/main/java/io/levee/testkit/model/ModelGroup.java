package io.levee.testkit.model;

import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.GroupOptions;
import java.util.TreeMap;

/** A group of the model: where it is, and what it has handed out. */
final class ModelGroup {

  enum State {
    WAITING,
    LEASED,
    /** Leased until the store was reopened. */
    INTERRUPTED
  }

  /**
   * A message that is handed out and not settled.
   *
   * @param counted the deliveries that count towards the limit
   * @param crashes how many deliveries in a row before this one were interrupted
   * @param alone whether it was handed out as the only one, so that an interruption counts
   */
  record Flight(
      long dueAtMillis, int deliveries, int counted, int crashes, boolean alone, State state) {

    Flight in(State newState, long newDueAtMillis) {
      return newState == State.WAITING
          ? new Flight(newDueAtMillis, deliveries, counted, 0, false, newState)
          : new Flight(newDueAtMillis, deliveries, counted, crashes, alone, newState);
    }
  }

  final TreeMap<Long, Flight> inFlight = new TreeMap<>();
  GroupOptions options;
  int id;
  long position;
  long redelivered;
  long givenUp;
  long alone; // the message that was last handed out or extended as the only one, or 0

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
    copy.alone = alone;
    return copy;
  }

  void reopen() {
    inFlight.replaceAll(
        (_, flight) -> flight.state == State.WAITING ? flight : flight.in(State.INTERRUPTED, 0));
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
