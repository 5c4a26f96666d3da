package io.levee.faults.embedded;

import io.levee.faults.check.Prefix;
import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.embedded.child.Names;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.system.Damage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Judges what a start, a backup or a repair saves from a store with one damaged place. A plain
 * message must be saved if any copy of it is intact. A delayed message, a branch or an item has
 * several records that must agree, so it must be saved only if all of them are intact.
 */
final class RepairOracle {

  /** What a repair said about itself. */
  record Report(boolean lossless, long lost, boolean exact, long mayRedeliver, LostList list) {}

  private final History history;
  private final Prefix prefix;
  private final Prefix.Expected expected;
  private final Census census;
  private final Damage damage;

  /** {@code expected} and {@code census} describe the store just before the damage. */
  RepairOracle(
      History history, Prefix prefix, Prefix.Expected expected, Census census, Damage damage) {
    this.history = history;
    this.prefix = prefix;
    this.expected = expected;
    this.census = census;
    this.damage = damage;
  }

  /** Returns whether no write explains a cell. A repair may rename a queue or end a branch. */
  static boolean isAltered(Prefix prefix, Cell cell) {
    return !Names.isBranch(cell)
        && prefix.values(cell.name()).stream()
            .noneMatch(value -> Names.isSame(value, cell.value()));
  }

  boolean isIntact(String name) {
    return Names.isPlainMessage(name)
        ? census.isComplete(name, this::isIntact)
        : census.copiesOf(name).stream().allMatch(this::isIntact);
  }

  private boolean isIntact(Copy copy) {
    return !copy.isHitBy(damage);
  }

  /**
   * Checks the content of a damaged store that has opened and could be read to the end.
   *
   * @param warned whether the store has logged a warning
   */
  void checkDamagedStart(String action, List<Cell> content, boolean warned) {
    checkBodies(action, content);
    List<String> back = checkDeletions(action, content);
    if (!warned) {
      report(Finding.UNREPORTED, action, "loses silently", missing(content));
      report(Finding.UNREPORTED, action, "redelivers silently", back);
    }
  }

  /** Checks a repaired store, and returns what it lacks despite an intact copy. */
  List<String> checkRepair(List<Cell> content, Report report) {
    checkBodies("repair", content);
    List<String> lost = missing(content);
    List<String> back = checkDeletions("repair", content);
    if (report.lossless()
        || (report.exact() && report.lost() < filter(lost, Names::isPlainMessage).size())) {
      report(Finding.UNREPORTED, "repair", "reports " + report.lost() + " lost, and lacks", lost);
    }
    // The number of held messages is unknown if the branch's own record is lost.
    List<String> unknown =
        expected.heldBy(branch -> wasInDoubt(branch) && !names(content).contains(branch));
    List<String> counted =
        filter(back, name -> Names.isPlainMessage(name) && !unknown.contains(name));
    if (report.lossless() || report.mayRedeliver() < counted.size()) {
      report(
          Finding.UNREPORTED,
          "repair",
          "reports up to " + report.mayRedeliver() + ", and redelivers",
          back);
    }
    report(
        Finding.UNREPORTED,
        "repair",
        "does not list",
        filter(lost, name -> !isListed(name, report.list())));
    List<String> intact = filter(lost, this::isIntact);
    report(Finding.LOST, "repair", "drops despite an intact copy", intact);
    return intact;
  }

  /**
   * A position is enough only if the message has no JMS id, or its header is damaged. A general
   * warning is enough only if nothing is left of its queue.
   */
  private boolean isListed(String name, LostList list) {
    if (!Names.isPlainMessage(name) && (!Names.isDelayed(name) || list.coversWaitingMessages())) {
      return true; // the report itself names branches and collections
    }
    String jmsId = Names.isDelayed(name) ? "" : jmsId(name);
    Optional<Census.Position> position = census.position(name);
    boolean needsId = !jmsId.isEmpty() && census.hasHeader(name, this::isIntact);
    if (position.isEmpty() || (needsId && !list.hasMessageId(jmsId))) {
      return false;
    }
    return list.covers(Names.container(expected.certain().get(name)), position.get(), jmsId)
        || (list.coversUnknownQueues()
            && !census.hasEntries(position.get().destination(), this::isIntact));
  }

  private String jmsId(String name) {
    return history.entries(0).stream()
        .filter(entry -> entry.event() == Event.COMMITTED && entry.detail().contains(name))
        .flatMap(entry -> Stream.of(entry.detail().split(" ", -1)))
        .filter(word -> word.startsWith(name + "="))
        .map(word -> Cell.parse(word).value())
        .findFirst()
        .orElse("");
  }

  /** Returns the consumed messages and the completed branches that are back. */
  private List<String> checkDeletions(String action, List<Cell> content) {
    List<String> back = filter(names(content), expected.removed()::contains);
    // A message that a branch holds is visible again if that record is lost.
    List<String> released = expected.heldBy(branch -> wasInDoubt(branch) && !isIntact(branch));
    report(
        Finding.DOUBLED,
        action,
        "brings back despite an intact deletion",
        filter(back, name -> census.isDeletionIntact(name, damage) && !released.contains(name)));
    return back;
  }

  private boolean wasInDoubt(String name) {
    return Prefix.IN_DOUBT.equals(expected.certain().get(name));
  }

  /** Returns what was stored and an earlier repair saved, and a later one does not. */
  List<String> destroyed(List<Cell> earlier, List<Cell> later) {
    List<String> lost = new ArrayList<>(missing(later));
    lost.removeAll(missing(earlier));
    return lost;
  }

  /**
   * Ending the branches and removing the delayed messages must cost no plain message. One that a
   * branch hid must be back if it has an intact copy.
   */
  void checkCleanUp(List<Cell> before, List<Cell> after) {
    checkBodies("a clean-up", after);
    List<String> gone = filter(destroyed(before, after), Names::isPlainMessage);
    report(
        Finding.LOST,
        "a clean-up",
        "loses",
        filter(gone, name -> names(before).contains(name) || isIntact(name)));
  }

  /** Checks that each cell was written like this, and is there once. */
  void checkBodies(String action, List<Cell> content) {
    report(
        Finding.ALTERED,
        action,
        "returns",
        content.stream().filter(cell -> isAltered(prefix, cell)).toList());
    Set<String> seen = new HashSet<>();
    List<String> repeated = filter(names(content), name -> !seen.add(name));
    // A delayed message arrives again if the record of its arrival is lost.
    report(
        Finding.DOUBLED,
        action,
        "has twice",
        filter(repeated, name -> !Names.isDelayed(name) || census.isDeletionIntact(name, damage)));
  }

  private List<String> missing(List<Cell> content) {
    Map<String, String> lost = new TreeMap<>(expected.certain());
    for (Cell cell : content) {
      if (lost.containsKey(cell.name()) && Names.isSame(lost.get(cell.name()), cell.value())) {
        lost.remove(cell.name());
      }
      if (Names.isBranch(cell)
          && !expected.certain().containsKey(cell.name())
          && !(isIntact(cell.name()) && census.isDeletionIntact(cell.name(), damage))) {
        // A branch that is back hides messages again, also those of others that had its key.
        expected.heldBy(any -> true).forEach(lost::remove);
      }
    }
    return List.copyOf(lost.keySet());
  }

  void report(Finding finding, String action, String what, Collection<?> subjects) {
    history.report(finding, "%s after %s %s".formatted(action, damage, what), subjects);
  }

  private static List<String> names(List<Cell> content) {
    return content.stream().map(Cell::name).toList();
  }

  private static List<String> filter(Collection<String> names, Predicate<String> test) {
    return names.stream().filter(test).toList();
  }
}
