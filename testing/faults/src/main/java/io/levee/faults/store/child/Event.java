package io.levee.faults.store.child;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** One line of a child process's output. */
public record Event(Type type, String text) {

  public enum Type {
    OPENED,
    /** Text: the exception. */
    OPEN_REFUSED,
    READ_START,
    /** A message or collection item. Text: name and fingerprint. */
    ENTRY,
    /** Text: the exception. */
    READ_REFUSED,
    READ_END,
    /** Text: writer, durability, then {@code name=fingerprint} or {@code name=} for a removal. */
    BEGIN,
    /** Text: writer and latency in milliseconds. */
    CONFIRMED,
    /** The commit changed nothing. Text: writer, latency and the exception. */
    REJECTED,
    /** The outcome of the commit is unknown. Text: writer, latency and the exception. */
    FAILED,
    /** A step of a work queue's job. Text: the step, the job, its attempt and a time. */
    JOB,
    /** The workload has finished and the store is still open. */
    IDLE,
    /** {@code close()} returned or threw a {@code StoreException}. Text: that exception. */
    CLOSED,
    /** A finding of {@code StoreCheck}. */
    CHECK_FAULT,
    /** The store broke its API contract, for example with an undocumented exception. */
    ERROR,
    /** The inspector has finished a request. */
    DONE,
    /** A line of the store's log. */
    LOG,
    /** Anything else, such as the JVM's crash report. */
    OTHER
  }

  private static final Map<String, Type> TYPES =
      Arrays.stream(Type.values()).collect(Collectors.toMap(Type::name, type -> type));

  public static Event parse(String line) {
    int space = line.indexOf(' ');
    Type type = space < 0 ? null : TYPES.get(line.substring(0, space));
    return type == null ? new Event(Type.OTHER, line) : new Event(type, line.substring(space + 1));
  }

  public static Optional<Event> first(List<Event> events, Type type) {
    return events.stream().filter(event -> event.type == type).findFirst();
  }

  public static boolean any(List<Event> events, Type type) {
    return first(events, type).isPresent();
  }

  public List<String> words() {
    return List.of(text.split(" ", -1));
  }

  @Override
  public String toString() {
    return type + " " + text;
  }
}
