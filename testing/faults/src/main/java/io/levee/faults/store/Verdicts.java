package io.levee.faults.store;

import io.levee.faults.store.child.Event;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks on a child process's events that several campaigns share. */
public final class Verdicts {

  private static final long MAX_COMMIT_MILLIS = 30_000;
  private static final Set<Event.Type> ANSWERS =
      Set.of(Event.Type.CONFIRMED, Event.Type.REJECTED, Event.Type.FAILED);

  private Verdicts() {}

  public static void requireNone(List<Event> events, Event.Type type, String outcome)
      throws BadRoundException {
    Optional<Event> found = Event.first(events, type);
    if (found.isPresent()) {
      throw new BadRoundException(outcome, found.get().toString());
    }
  }

  public static void requireNoError(List<Event> events) throws BadRoundException {
    requireNone(events, Event.Type.ERROR, "ERROR");
  }

  /** For a process that met no fault while it ran. */
  public static void requireHealthy(List<Event> events) throws BadRoundException {
    requireNoError(events);
    requireNone(events, Event.Type.OPEN_REFUSED, "UNOPENABLE");
    requireNone(events, Event.Type.READ_REFUSED, "UNREADABLE");
    requireNone(events, Event.Type.FAILED, "FAILED");
    requireNone(events, Event.Type.CHECK_FAULT, "INCONSISTENT");
  }

  public static void requireTimelyAnswers(List<Event> events) throws BadRoundException {
    for (Event event : events) {
      if (ANSWERS.contains(event.type())
          && Long.parseLong(event.words().get(1)) > MAX_COMMIT_MILLIS) {
        throw new BadRoundException("SLOW", event.toString());
      }
    }
  }

  public static void requireNoViolation(List<Violation> violations) throws BadRoundException {
    if (!violations.isEmpty()) {
      throw new BadRoundException(violations.get(0).kind().name(), Violation.describe(violations));
    }
  }

  /** For a process that ended when it should not have. */
  public static BadRoundException abort(List<Event> events) {
    return new BadRoundException(
        "ABORT",
        events.stream()
            .filter(event -> event.type() == Event.Type.OTHER && event.text().length() > 1)
            .limit(3)
            .map(Event::text)
            .collect(Collectors.joining(" ", "the JVM died: ", "")));
  }
}
