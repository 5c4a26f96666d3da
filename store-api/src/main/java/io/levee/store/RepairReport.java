package io.levee.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * What a repair saved and what it could not. The totals cover the messages of destinations and log
 * topics, delayed ones included. Texts are for people and may change between releases.
 *
 * @param saved the messages in the repaired store
 * @param lost the messages that are known to be lost
 * @param exact whether {@code lost} is all that was lost
 * @param mayRedeliver at most this many saved messages had been consumed before the damage. It
 *     includes those that an XA branch no longer holds, unless that branch's own record is lost.
 * @param entries up to 1,000 parts of the store, the {@linkplain Entry#affected affected} ones
 *     first
 * @param omittedEntries how many parts are not listed; the totals include them
 * @param notes losses that belong to no single entry
 * @param damage what is wrong with the files of the damaged store, up to 100 findings
 * @param lostLines the number of lines in {@link #LOST_FILE}; 0 if the repair did not write it
 * @param firstLost up to 10 of those lines, the certain losses first
 * @param earlierLists what became of the lists of earlier repairs
 */
public record RepairReport(
    long saved,
    long lost,
    boolean exact,
    long mayRedeliver,
    List<Entry> entries,
    long omittedEntries,
    List<String> notes,
    List<String> damage,
    long lostLines,
    List<LostMessage> firstLost,
    List<String> earlierLists) {

  /** The file in the repaired store's directory that lists every {@link LostMessage}. */
  public static final String LOST_FILE = "levee.lost.jsonl";

  /** The parts of a store, and what an entry counts for each. */
  public enum Kind {
    /** The messages of a queue, a JMS topic or a dead-letter channel. */
    DESTINATION,
    /** The pending messages of a durable subscription. */
    SUBSCRIPTION,
    /** The messages of a log topic. */
    LOG_TOPIC,
    /** The messages of a log topic that are not due yet. */
    DELAYED,
    /** The items of a collection. */
    COLLECTION,
    /** The operations of an XA branch. */
    BRANCH,
    /** The {@linkplain StoreTransaction#enqueueAt delayed jobs} of a queue. */
    DELAYED_JOB
  }

  /**
   * The outcome for one part of the store.
   *
   * @param kind what it is
   * @param name its name in the repaired store
   * @param saved how many messages, items or operations it has now
   * @param lost how many are known to be lost
   * @param exact whether {@code lost} is all that was lost
   * @param mayRedeliver at most this many of the saved ones had been consumed, deleted or replaced
   * @param notes what else changed, and what to do about it
   */
  public record Entry(
      Kind kind,
      String name,
      long saved,
      long lost,
      boolean exact,
      long mayRedeliver,
      List<String> notes) {

    public Entry {
      Objects.requireNonNull(kind, "kind");
      Objects.requireNonNull(name, "name");
      notes = List.copyOf(notes);
    }

    /** Returns whether anything is lost, changed or in doubt. */
    public boolean affected() {
      return lost > 0 || !exact || mayRedeliver > 0 || !notes.isEmpty();
    }
  }

  public RepairReport {
    entries = List.copyOf(entries);
    notes = List.copyOf(notes);
    damage = List.copyOf(damage);
    firstLost = List.copyOf(firstLost);
    earlierLists = List.copyOf(earlierLists);
  }

  /** Returns the {@linkplain Entry#affected affected} entries. */
  public List<Entry> losses() {
    return entries.stream().filter(Entry::affected).toList();
  }

  /** Returns whether nothing is lost, changed or in doubt, even if files were damaged. */
  public boolean lossless() {
    return notes.isEmpty() && entries.stream().noneMatch(Entry::affected);
  }

  /** Returns the report as lines of text, with control characters escaped. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    damage.forEach(finding -> lines.add("Damage: " + finding));
    for (Entry entry : entries) {
      String counts =
          counts(entry.saved(), entry.lost(), entry.exact())
              + doubt(entry.kind(), entry.mayRedeliver());
      lines.add(label(entry.kind()) + entry.name() + ": " + counts);
      entry.notes().forEach(note -> lines.add("  " + note));
    }
    if (omittedEntries > 0) {
      lines.add(number(omittedEntries) + " more entries are not listed.");
    }
    lines.addAll(notes);
    firstLost.forEach(loss -> lines.add(line(loss)));
    if (lostLines > 0) {
      lines.add(
          "The full list is %s in the repaired store (%s %s)."
              .formatted(LOST_FILE, number(lostLines), lostLines == 1 ? "line" : "lines"));
    }
    lines.addAll(earlierLists);
    lines.add(
        "Messages in total: " + counts(saved, lost, exact) + doubt(Kind.DESTINATION, mayRedeliver));
    return lines.stream().map(PlainText::of).toList();
  }

  private static String label(Kind kind) {
    return switch (kind) {
      case DESTINATION -> "";
      case SUBSCRIPTION -> "subscription ";
      case LOG_TOPIC -> "log topic ";
      case DELAYED -> "delayed messages of log topic ";
      case DELAYED_JOB -> "delayed jobs of ";
      case COLLECTION -> "collection ";
      case BRANCH -> "operations of XA branch ";
    };
  }

  private static String counts(long saved, long lost, boolean exact) {
    String inexact = lost == 0 ? "unknown whether any are" : "at least " + number(lost);
    return number(saved) + " saved, " + (exact ? number(lost) : inexact) + " lost";
  }

  private static String doubt(Kind kind, long count) {
    String what =
        switch (kind) {
          case COLLECTION -> "may be outdated";
          case BRANCH -> "may have been applied already";
          default -> "may be redelivered";
        };
    return count == 0 ? "" : ", up to " + number(count) + " " + what;
  }

  private static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private static String line(LostMessage loss) {
    String place =
        loss.destination()
            .map(name -> label(loss.kind()) + name)
            .orElse("an unknown " + loss.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    String id = loss.messageId().map(known -> " (id " + known + ")").orElse("");
    return (loss.certain() ? "Lost: " : "Possibly lost: ")
        + place
        + where(loss)
        + id
        + ": "
        + loss.reason()
        + ".";
  }

  private static String where(LostMessage loss) {
    if (loss.kind() == Kind.DELAYED_JOB && loss.position().isEmpty()) {
      return ""; // their numbers say nothing about their order
    }
    if (loss.position().isPresent()) {
      return " at " + loss.position().get();
    }
    if (loss.sequence().isEmpty() || loss.destination().isEmpty()) {
      return "";
    }
    return (loss.lane().isPresent() ? " in lane " + loss.lane().getAsInt() : "")
        + " from "
        + loss.sequence().getAsLong()
        + (loss.lastSequence().isPresent() ? " to " + loss.lastSequence().getAsLong() : " on");
  }
}
