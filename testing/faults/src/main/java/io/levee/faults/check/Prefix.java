package io.levee.faults.check;

import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges complete reads of a store, which it sees as a map from names to values. A read must equal
 * an earlier one plus a prefix of each writer's transactions. The prefixes must include what a
 * {@link Bound} requires, and everything that was confirmed before a surviving transaction began. A
 * partly applied transaction matches no prefix.
 *
 * <p>A read is the {@link Event#FOUND} entries with its name. A writer's name in the history is
 * {@code READ/WRITER}, after the last read of its process. So it does not matter when its entries
 * arrive, and a copy of the store can go its own way. No two writers may change the same name.
 *
 * <p>The detail of a {@link Event#WRITE} is a {@link Mode}, then for XA the branch's name, and then
 * {@code +NAME=VALUE} for each write and {@code -NAME=VALUE} for each removal. That of a {@link
 * Event#COMMITTED} begins with the commit's number, or 0.
 */
public final class Prefix {

  /** The value of a branch that is in doubt. */
  public static final String IN_DOUBT = "branch:PREPARED";

  /** How a transaction ends. */
  public enum Mode {
    SYNC,
    BUFFERED,
    /** Adds the branch, and hides what it removes. Its writes wait for its commit. */
    PREPARE,
    COMMIT,
    ROLLBACK
  }

  /** A message, an item or a branch. A value {@code QUEUE/...} must keep its order in the queue. */
  public record Cell(String name, String value) {

    /** Reverses {@link #toString}. */
    public static Cell parse(String text) {
      int equals = text.indexOf('=');
      return new Cell(text.substring(0, equals), text.substring(equals + 1));
    }

    @Override
    public String toString() {
      return name + "=" + value;
    }
  }

  /** The cell has the value that was read, or none. */
  public record Violation(Finding finding, Cell cell) {}

  /** Which transactions must have taken effect, and which must not. */
  public static final class Bound {

    public static final Bound CONFIRMED = confirmedWithin(Integer.MAX_VALUE);

    /** After a power cut. */
    public static final Bound SYNCED =
        new Bound(write -> write.synced && write.confirmed != NEVER, write -> false);

    private final Predicate<Write> required;
    private final Predicate<Write> excluded;

    private Bound(Predicate<Write> required, Predicate<Write> excluded) {
      this.required = required;
      this.excluded = excluded;
    }

    /** Requires what was confirmed up to a {@link Prefix#position}. */
    public static Bound confirmedWithin(int position) {
      return new Bound(write -> write.confirmed < position, write -> false);
    }
  }

  /**
   * What is known about a store that has not been read since its last transactions.
   *
   * @param certain what it must have
   * @param removed what it has had and must not have any more
   * @param held what each branch has hidden, also if it has ended
   */
  public record Expected(
      Map<String, String> certain, Set<String> removed, Map<String, List<String>> held) {

    /** Returns what the chosen branches have hidden. */
    public List<String> heldBy(Predicate<String> branches) {
      return held.keySet().stream()
          .filter(branches)
          .flatMap(key -> held.get(key).stream())
          .toList();
    }
  }

  private static final int NEVER = Integer.MAX_VALUE;
  private static final String ABSENT = "";

  /** One transaction. {@code begun} and {@code confirmed} are positions in the history. */
  private static final class Write {
    final Map<String, String> changes = new LinkedHashMap<>();
    final List<Cell> added = new ArrayList<>();
    final List<Cell> received = new ArrayList<>();
    boolean synced;
    boolean refused;
    int begun;
    int confirmed = NEVER;
    long commit;
    long beganMillis;
    long endedMillis = Long.MAX_VALUE;
  }

  /** A read, and the transactions after it by writer. */
  private record Session(List<Cell> content, Map<String, List<Write>> writers) {

    Session() {
      this(new ArrayList<>(), new TreeMap<>());
    }

    Stream<Write> writes() {
      return writers.values().stream().flatMap(List::stream).filter(write -> !write.refused);
    }
  }

  private final History history;
  private final Map<String, Session> sessions = new HashMap<>();
  private final Map<String, Write> open = new HashMap<>();
  private final Map<String, Write> branches = new HashMap<>();
  private final Map<String, Set<String>> written = new HashMap<>();
  private final Set<String> removed = new HashSet<>();

  /** The accepted reads before the current one, each with the transactions that have survived. */
  private final List<Session> past = new ArrayList<>();

  private String current = "";
  private int position;
  private long slowestMillis;

  /** Begins with an empty store. */
  public Prefix(History history) {
    this.history = history;
  }

  /** Returns the number of entries so far. */
  public int position() {
    for (Entry entry : history.entries(position)) {
      apply(entry);
      position++;
    }
    return position;
  }

  private void apply(Entry entry) {
    Write write = open.get(entry.subject());
    if (entry.event() == Event.FOUND) {
      for (String word : entry.detail().split(" ", -1)) {
        sessions
            .computeIfAbsent(entry.subject(), read -> new Session())
            .content
            .add(Cell.parse(word));
      }
    } else if (entry.event() == Event.WRITE) {
      String[] client = entry.client().split("/", 2);
      open.put(entry.subject(), begin(entry));
      sessions
          .computeIfAbsent(client[0], read -> new Session())
          .writers
          .computeIfAbsent(client[1], writer -> new ArrayList<>())
          .add(open.get(entry.subject()));
    } else if (write != null) {
      open.remove(entry.subject());
      slowestMillis = Math.max(slowestMillis, entry.time().toEpochMilli() - write.beganMillis);
      write.refused = entry.event() == Event.ROLLED_BACK;
      if (entry.event() == Event.COMMITTED) {
        write.confirmed = position;
        write.commit = Long.parseLong(entry.detail().split(" ", 2)[0]);
        write.endedMillis = entry.time().toEpochMilli();
      }
    }
  }

  private Write begin(Entry entry) {
    List<String> words = List.of(entry.detail().split(" ", -1));
    Mode mode = Mode.valueOf(words.get(0));
    Write write = new Write();
    write.synced = mode != Mode.BUFFERED;
    write.begun = position;
    write.beganMillis = entry.time().toEpochMilli();
    for (String word : words) {
      if (word.startsWith("+")) {
        write.added.add(Cell.parse(word.substring(1)));
      } else if (word.startsWith("-")) {
        write.received.add(Cell.parse(word.substring(1)));
      }
    }
    write.added.forEach(this::noteWritten);
    write.received.forEach(cell -> write.changes.put(cell.name, ABSENT));
    write.received.forEach(cell -> removed.add(cell.name));
    if (mode == Mode.PREPARE) {
      branches.put(words.get(1), write);
      noteWritten(new Cell(words.get(1), IN_DOUBT));
      write.changes.put(words.get(1), IN_DOUBT);
      return write;
    }
    if (mode == Mode.COMMIT || mode == Mode.ROLLBACK) {
      Write prepare = branches.getOrDefault(words.get(1), new Write());
      removed.add(words.get(1));
      write.changes.put(words.get(1), ABSENT);
      if (mode == Mode.COMMIT) {
        write.added.addAll(prepare.added);
      } else {
        prepare.received.forEach(cell -> write.changes.put(cell.name, cell.value));
      }
    }
    write.added.forEach(cell -> write.changes.put(cell.name, cell.value));
    return write;
  }

  private void noteWritten(Cell cell) {
    written.computeIfAbsent(cell.name, name -> new HashSet<>()).add(cell.value);
  }

  private Session session(String read) {
    position();
    return sessions.computeIfAbsent(read, name -> new Session());
  }

  /** Returns what a read has found. */
  public List<Cell> content(String read) {
    return List.copyOf(session(read).content);
  }

  /** Returns the last read that was accepted or adopted. */
  public String current() {
    return current;
  }

  /** Returns each value that a name was given. */
  public Set<String> values(String name) {
    position();
    return written.getOrDefault(name, Set.of());
  }

  /** Returns the longest time that a transaction has waited for its answer. */
  public Duration slowestAnswer() {
    position();
    return Duration.ofMillis(slowestMillis);
  }

  /**
   * Reports how {@code read} differs from what must follow the current one, and makes it the
   * current one. The process that wrote in between must have ended or paused.
   */
  public void accept(String read, Bound bound) {
    List<Cell> content = content(read);
    Session before = session(current);
    report("read " + read + " after " + current, compare(before, content, bound));
    Session survived = new Session(before.content, survivors(before, content, bound));
    long now = System.currentTimeMillis();
    survived.writes().forEach(write -> write.endedMillis = Math.min(write.endedMillis, now));
    past.add(survived);
    current = read;
  }

  /** Makes {@code read} the current one without a check, for a store that was written elsewhere. */
  public void adopt(String read) {
    content(read).forEach(this::noteWritten);
    current = read;
  }

  /** Writes one finding for each kind of violation. */
  public void report(String context, List<Violation> violations) {
    for (Finding finding : Finding.values()) {
      history.report(
          finding,
          context,
          violations.stream()
              .filter(each -> each.finding == finding)
              .map(Violation::cell)
              .toList());
    }
  }

  /** Returns how {@code read} differs from what must follow {@code before}. */
  public List<Violation> compare(String before, String read, Bound bound) {
    return compare(session(before), content(read), bound);
  }

  private List<Violation> compare(Session before, List<Cell> content, Bound bound) {
    Session survived = new Session(before.content, survivors(before, content, bound));
    Map<String, String> expected = map(before.content);
    survived.writes().forEach(write -> expected.putAll(write.changes));
    Set<String> optional = changedBy(optional(before, bound));

    List<Violation> violations = checkReceipts(before);
    Map<String, String> found = new LinkedHashMap<>();
    for (Cell cell : content) {
      if (found.put(cell.name, cell.value) != null) {
        violations.add(new Violation(Finding.DOUBLED, cell));
      }
    }
    expected.keySet().forEach(name -> found.putIfAbsent(name, ABSENT));
    found.forEach((name, value) -> {
      String wanted = expected.getOrDefault(name, ABSENT);
      if (!value.equals(wanted)) {
        Cell cell = new Cell(name, value);
        Finding finding = classify(cell, wanted);
        boolean torn = finding != Finding.ALTERED && optional.contains(name);
        violations.add(new Violation(torn ? Finding.TORN : finding, cell));
      }
    });
    violations.addAll(checkOrder(survived, content));
    return violations;
  }

  private Finding classify(Cell cell, String wanted) {
    if (!cell.value.isEmpty() && !written.getOrDefault(cell.name, Set.of()).contains(cell.value)) {
      return Finding.ALTERED;
    }
    if (!wanted.isEmpty()) {
      return Finding.LOST;
    }
    return removed.contains(cell.name) ? Finding.DOUBLED : Finding.PHANTOM;
  }

  /** Each writer must have received what was in the store then. */
  private List<Violation> checkReceipts(Session session) {
    List<Violation> violations = new ArrayList<>();
    Map<String, String> state = map(session.content);
    for (List<Write> writes : session.writers.values()) {
      for (Write write : writes) {
        Set<String> names = new HashSet<>();
        for (Cell cell : write.received) {
          if (!names.add(cell.name) || !cell.value.equals(state.get(cell.name))) {
            violations.add(new Violation(classify(cell, ABSENT), cell));
          }
        }
        state.putAll(write.refused ? Map.of() : write.changes);
      }
    }
    return violations;
  }

  /** No message may follow one that was sent after its confirmation, or later in its commit. */
  private static List<Violation> checkOrder(Session session, List<Cell> content) {
    record Rank(int begun, int confirmed, int ordinal) {}

    Map<String, Rank> ranks = new HashMap<>();
    session.content.forEach(cell -> ranks.put(cell.name, new Rank(-1, -1, ranks.size())));
    for (Write write : session.writes().toList()) {
      for (Cell cell : write.added) {
        ranks.put(cell.name, new Rank(write.begun, write.confirmed, write.added.indexOf(cell)));
      }
    }
    List<Violation> violations = new ArrayList<>();
    Map<String, Rank> latest = new HashMap<>();
    for (Cell cell : content) {
      Rank rank = ranks.get(cell.name);
      if (rank != null && cell.value.contains("/")) {
        String queue = cell.value.substring(0, cell.value.indexOf('/'));
        Rank before = latest.getOrDefault(queue, rank);
        if (rank.confirmed < before.begun
            || (rank.begun == before.begun && rank.ordinal < before.ordinal)) {
          violations.add(new Violation(Finding.OUT_OF_ORDER, cell));
        } else if (rank.begun >= before.begun) {
          latest.put(queue, rank);
        }
      }
    }
    return violations;
  }

  /** Returns each writer's transactions that must have taken effect, given {@code content}. */
  private static Map<String, List<Write>> survivors(
      Session session, List<Cell> content, Bound bound) {
    Map<String, String> before = map(session.content);
    Map<String, String> found = map(content);
    Map<String, List<Write>> survivors = new TreeMap<>();
    // A write that another one requires can change the closest prefix: a rollback may follow it.
    for (int horizon = 0, previous = -1; horizon > previous; ) {
      previous = horizon;
      Predicate<Write> required = bound.required.or(Bound.confirmedWithin(horizon).required);
      for (Map.Entry<String, List<Write>> writer : session.writers.entrySet()) {
        List<Write> writes =
            writer.getValue().stream()
                .filter(write -> !write.refused)
                .takeWhile(bound.excluded.negate())
                .toList();
        int count = closestPrefix(writes, through(writes, required), before, found);
        horizon = Math.max(horizon, count == 0 ? 0 : writes.get(count - 1).begun);
        survivors.put(writer.getKey(), writes.subList(0, count));
      }
    }
    return survivors;
  }

  /** Returns the length of the shortest prefix that has all {@code required} writes. */
  private static int through(List<Write> writes, Predicate<Write> required) {
    int count = writes.size();
    while (count > 0 && !required.test(writes.get(count - 1))) {
      count--;
    }
    return count;
  }

  /** Returns the length, from {@code fewest}, after which the fewest cells differ. */
  private static int closestPrefix(
      List<Write> writes, int fewest, Map<String, String> before, Map<String, String> found) {
    Map<String, String> state = new HashMap<>(before);
    int matches = 0;
    int mostMatches = 0;
    int closest = 0;
    for (int i = 0; i < writes.size(); i++) {
      for (Map.Entry<String, String> change : writes.get(i).changes.entrySet()) {
        String actual = found.getOrDefault(change.getKey(), ABSENT);
        matches -= actual.equals(state.getOrDefault(change.getKey(), ABSENT)) ? 1 : 0;
        matches += actual.equals(change.getValue()) ? 1 : 0;
        state.put(change.getKey(), change.getValue());
      }
      if (i < fewest || matches > mostMatches) {
        mostMatches = matches;
        closest = i + 1;
      }
    }
    return closest;
  }

  private static List<Write> optional(Session session, Bound bound) {
    return session.writers.values().stream()
        .flatMap(writes -> writes.stream().skip(through(writes, bound.required)))
        .filter(write -> !write.refused)
        .toList();
  }

  private static Set<String> changedBy(List<Write> writes) {
    return writes.stream()
        .flatMap(write -> write.changes.keySet().stream())
        .collect(Collectors.toSet());
  }

  /** Returns what the next read must find, whichever transactions in doubt took effect. */
  public Expected expected(Bound bound) {
    Session session = session(current);
    Set<String> doubtful = changedBy(optional(session, bound));
    Map<String, String> state = map(session.content);
    session.writes().forEach(write -> state.putAll(write.changes));
    state.values().removeIf(String::isEmpty);
    Set<String> gone = new HashSet<>(removed);
    gone.removeAll(state.keySet());
    gone.removeAll(doubtful);
    state.keySet().removeAll(doubtful);
    Map<String, List<String>> held = new HashMap<>();
    branches.forEach(
        (name, branch) -> held.put(name, branch.received.stream().map(Cell::name).toList()));
    return new Expected(state, gone, held);
  }

  /**
   * Returns how {@code content} differs from the state after {@code commit}, if it does. Where
   * transactions have no commit number, the state after any of them that fits the times will do.
   *
   * @param committedMillis no transaction that began later may have taken effect
   * @param untilMillis each transaction that ended earlier must have
   */
  public Optional<String> compareAt(
      List<Cell> content, long commit, long committedMillis, long untilMillis) {
    Bound bound =
        new Bound(
            write ->
                (write.commit > 0 && write.commit <= commit) || write.endedMillis < untilMillis,
            write -> write.commit > commit || write.beganMillis > committedMillis);
    List<Session> all = new ArrayList<>(past);
    all.add(session(current));
    if (all.stream().flatMap(Session::writes).anyMatch(bound.required.and(bound.excluded))) {
      return Optional.of("whose number and time contradict each other");
    }
    int first = all.size() - 1;
    while (first > 0 && all.get(first).writes().noneMatch(bound.required)) {
      first--;
    }
    List<Violation> fewest = compare(all.get(first), content, bound);
    for (int i = first + 1;
        i < all.size() && all.get(i - 1).writes().noneMatch(bound.excluded);
        i++) {
      List<Violation> violations = compare(all.get(i), content, bound);
      fewest = violations.size() < fewest.size() ? violations : fewest;
    }
    return Optional.of(fewest)
        .filter(violations -> !violations.isEmpty())
        .map(wrong ->
            "with " + wrong.size() + " wrong cell(s): " + wrong.stream().limit(5).toList());
  }

  private static Map<String, String> map(List<Cell> cells) {
    Map<String, String> map = new HashMap<>();
    cells.forEach(cell -> map.put(cell.name, cell.value));
    return map;
  }
}
