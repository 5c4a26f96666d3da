package io.levee.faults.store.damage;

import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Ledger;
import io.levee.faults.store.Verdicts;
import io.levee.faults.store.Violation;
import io.levee.faults.store.child.Event;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Classifies how a store reacted to damage. */
final class DamageVerdict {

  /** What a refused open may change: the lock file and the name of the epoch directory. */
  private static final Pattern MAY_CHANGE = Pattern.compile("levee\\.lock|levee\\.epoch\\.\\d+");

  private final Ledger ledger;
  private final Set<String> usualWarnings;

  /** The {@code undamaged} events are those of the same inspection without damage. */
  DamageVerdict(Ledger ledger, List<Event> undamaged) {
    this.ledger = ledger;
    this.usualWarnings = warnings(undamaged);
  }

  /** Judges a trial in which the store opened. */
  String judge(List<Event> events) throws BadRoundException {
    List<Violation> violations = ledger.copy().replay(events, Ledger.Guarantee.ALL);
    Verdicts.requireNoViolation(
        violations.stream().filter(found -> found.kind() == Violation.Kind.ALTERED).toList());
    if (isReported(events)) {
      return violations.isEmpty() ? "reported-intact" : "reported-loss";
    }
    Verdicts.requireNone(events, Event.Type.FAILED, "SILENT");
    Verdicts.requireNone(events, Event.Type.CHECK_FAULT, "SILENT");
    if (violations.isEmpty()) {
      return "right";
    }
    throw new BadRoundException("SILENT", Violation.describe(violations));
  }

  private boolean isReported(List<Event> events) {
    return Event.any(events, Event.Type.OPEN_REFUSED)
        || Event.any(events, Event.Type.READ_REFUSED)
        || events.stream()
            .anyMatch(
                event -> event.type() == Event.Type.FAILED && event.text().contains("CORRUPT"))
        || !usualWarnings.containsAll(warnings(events));
  }

  /** Without their numbers, which differ from one open to the next. */
  private static Set<String> warnings(List<Event> events) {
    return events.stream()
        .filter(event -> event.type() == Event.Type.LOG)
        .map(Event::text)
        .filter(line -> line.startsWith("WARN ") || line.startsWith("ERROR "))
        .map(line -> line.replaceAll("\\d+", "N"))
        .collect(Collectors.toSet());
  }

  /** Judges a refused open by the fingerprints of the files before and after it. */
  static String judgeRefusal(Map<String, String> before, Map<String, String> after)
      throws BadRoundException {
    Set<String> changed = new TreeSet<>(before.keySet());
    changed.addAll(after.keySet());
    changed.removeIf(
        name ->
            MAY_CHANGE.matcher(name).matches()
                || Objects.equals(before.get(name), after.get(name)));
    if (!changed.isEmpty()) {
      throw new BadRoundException("REFUSAL-WROTE", "the refused open changed " + changed);
    }
    return "reported-refused";
  }
}
