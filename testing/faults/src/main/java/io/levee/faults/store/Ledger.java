package io.levee.faults.store;

import io.levee.faults.store.child.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The oracle. It replays the events of child processes and checks each complete read of the store:
 * the contents must equal the previous read plus a prefix of each writer's transactions, and the
 * prefix must include all that the {@link Guarantee} covers. A partly applied transaction matches
 * no prefix.
 */
public final class Ledger {

  /** Which confirmed transactions must survive. */
  public enum Guarantee {
    ALL,
    /** The synced ones, and any that was confirmed before a surviving one began. */
    SYNCED
  }

  private static final long NEVER = Long.MAX_VALUE;
  private static final String ABSENT = "";

  /** Times are positions in the stream of events. */
  private record Transaction(
      Map<String, String> changes, boolean synced, long begunAt, long confirmedAt) {

    boolean isConfirmed() {
      return confirmedAt != NEVER;
    }
  }

  private final Set<String> everWritten;
  private final Map<String, List<Transaction>> byWriter = new HashMap<>();
  private final Set<String> committing = new HashSet<>();
  private Map<String, String> contents = Map.of();
  private long now;

  public Ledger() {
    this(new HashSet<>());
  }

  private Ledger(Set<String> everWritten) {
    this.everWritten = everWritten;
  }

  /** A ledger that expects the entries in {@code events}, for a store written elsewhere. */
  public static Ledger expecting(List<Event> events) {
    Ledger ledger = new Ledger();
    ledger.replay(events, Guarantee.ALL);
    ledger.contents.forEach((name, value) -> ledger.everWritten.add(name + "=" + value));
    return ledger;
  }

  /** A ledger for a copy of the store. */
  public Ledger copy() {
    Ledger copy = new Ledger(everWritten);
    byWriter.forEach((writer, list) -> copy.byWriter.put(writer, new ArrayList<>(list)));
    copy.contents = contents;
    copy.now = now;
    return copy;
  }

  public List<Violation> replay(List<Event> events, Guarantee guarantee) {
    List<Violation> violations = new ArrayList<>();
    Map<String, String> read = new HashMap<>();
    committing.clear();
    for (Event event : events) {
      now++;
      switch (event.type()) {
        case BEGIN -> begin(event.words());
        case CONFIRMED -> confirm(event.words().get(0));
        case REJECTED -> reject(event.words().get(0));
        case READ_START -> read = new HashMap<>();
        case ENTRY -> {
          List<String> words = event.words();
          if (read.put(words.get(0), words.get(1)) != null) {
            violations.add(new Violation(Violation.Kind.DUPLICATED, words.get(0)));
          }
        }
        case READ_END -> {
          violations.addAll(compare(expected(read, guarantee), read));
          contents = read;
          byWriter.clear();
        }
        default -> {}
      }
    }
    return violations;
  }

  private void begin(List<String> words) {
    Map<String, String> changes = new HashMap<>();
    for (String change : words.subList(2, words.size())) {
      int equals = change.indexOf('=');
      changes.put(change.substring(0, equals), change.substring(equals + 1));
      everWritten.add(change);
    }
    committing.add(words.get(0));
    byWriter
        .computeIfAbsent(words.get(0), writer -> new ArrayList<>())
        .add(new Transaction(changes, words.get(1).equals("SYNC"), now, NEVER));
  }

  private void confirm(String writer) {
    committing.remove(writer);
    List<Transaction> list = byWriter.get(writer);
    Transaction last = list.remove(list.size() - 1);
    list.add(new Transaction(last.changes(), last.synced(), last.begunAt(), now));
  }

  private void reject(String writer) {
    // A declaration, or a transaction that was still being built, has no BEGIN event.
    if (committing.remove(writer)) {
      List<Transaction> list = byWriter.get(writer);
      list.remove(list.size() - 1);
    }
  }

  private Map<String, String> expected(Map<String, String> read, Guarantee guarantee) {
    Map<String, Integer> survivors = new HashMap<>();
    byWriter.forEach((writer, list) -> survivors.put(writer, closestPrefix(list, read)));
    long horizon =
        switch (guarantee) {
          case ALL -> NEVER;
          case SYNCED -> latestDurableBegin(survivors);
        };
    Map<String, String> expected = new HashMap<>(contents);
    byWriter.forEach(
        (writer, list) -> {
          for (int i = 0; i < list.size(); i++) {
            Transaction transaction = list.get(i);
            boolean required =
                transaction.confirmedAt() < horizon
                    || (guarantee == Guarantee.SYNCED
                        && transaction.synced()
                        && transaction.isConfirmed());
            if (required || i < survivors.get(writer)) {
              expected.putAll(transaction.changes());
            }
          }
        });
    return expected;
  }

  /** The number of transactions after which the fewest entries differ from {@code read}. */
  private int closestPrefix(List<Transaction> transactions, Map<String, String> read) {
    Map<String, String> state = new HashMap<>(contents);
    int matches = 0;
    int mostMatches = 0;
    int closest = 0;
    for (int i = 0; i < transactions.size(); i++) {
      for (Map.Entry<String, String> change : transactions.get(i).changes().entrySet()) {
        String actual = read.getOrDefault(change.getKey(), ABSENT);
        matches -= actual.equals(state.getOrDefault(change.getKey(), ABSENT)) ? 1 : 0;
        matches += actual.equals(change.getValue()) ? 1 : 0;
        state.put(change.getKey(), change.getValue());
      }
      if (matches > mostMatches) {
        mostMatches = matches;
        closest = i + 1;
      }
    }
    return closest;
  }

  private long latestDurableBegin(Map<String, Integer> survivors) {
    long latest = 0;
    for (Map.Entry<String, List<Transaction>> writer : byWriter.entrySet()) {
      List<Transaction> list = writer.getValue();
      for (int i = 0; i < list.size(); i++) {
        Transaction transaction = list.get(i);
        if (i < survivors.get(writer.getKey())
            || (transaction.synced() && transaction.isConfirmed())) {
          latest = Math.max(latest, transaction.begunAt());
        }
      }
    }
    return latest;
  }

  private List<Violation> compare(Map<String, String> expected, Map<String, String> read) {
    List<Violation> violations = new ArrayList<>();
    Set<String> names = new HashSet<>(expected.keySet());
    names.addAll(read.keySet());
    for (String name : names) {
      String wanted = expected.getOrDefault(name, ABSENT);
      String actual = read.getOrDefault(name, ABSENT);
      if (actual.equals(wanted)) {
        continue;
      }
      if (!actual.isEmpty() && !everWritten.contains(name + "=" + actual)) {
        violations.add(new Violation(Violation.Kind.ALTERED, name));
      } else if (wanted.isEmpty()) {
        violations.add(new Violation(Violation.Kind.RESURRECTED, name));
      } else {
        violations.add(new Violation(Violation.Kind.LOST, name));
      }
    }
    return violations;
  }
}
