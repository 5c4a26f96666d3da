package io.levee.leveldb.tools.repair.context;

import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Counts what was saved of one destination, topic or collection, and derives what was lost. */
public final class LossCount {

  private static final int MAX_NOTES = 20;

  private final List<String> notes = new ArrayList<>();
  private long omittedNotes;
  private long saved;
  private long doubtful;
  private long unreadable;

  /**
   * Counts a saved record, or takes one back if {@code change} is -1.
   *
   * @param mayHaveReturned whether it may have been deleted before the damage
   */
  public void add(long change, boolean mayHaveReturned) {
    saved += change;
    doubtful += mayHaveReturned ? change : 0;
  }

  /** Counts a record that was certainly live and cannot be read. */
  public void addUnreadable() {
    unreadable++;
  }

  public long saved() {
    return saved;
  }

  public long unreadable() {
    return unreadable;
  }

  public long doubtful() {
    return doubtful;
  }

  /** Compares the saved records with the store's own count. */
  public LossListing.Count countAgainst(long recorded) {
    return new LossListing.Count(recorded - saved, doubtful);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
  public void note(String format, Object... arguments) {
    if (notes.size() < MAX_NOTES) {
      notes.add(String.format(Locale.ROOT, format, arguments));
    } else {
      omittedNotes++;
    }
  }

  public List<String> notes() {
    List<String> all = new ArrayList<>(notes);
    if (omittedNotes > 0) {
      all.add(omittedNotes + " more notes are not listed.");
    }
    return all;
  }

  /** The outcome if the store's own count is known to be current. */
  public Entry against(long recorded, Kind kind, String name) {
    long returned = Math.max(doubtful, saved - recorded);
    long lost = Math.max(unreadable, recorded - saved);
    return new Entry(kind, name, saved, lost, returned == 0, returned, notes());
  }

  /**
   * The outcome without such a count.
   *
   * @param complete whether all keys were seen, readable or not
   */
  public Entry withoutCount(boolean complete, Kind kind, String name) {
    boolean exact = complete && unreadable == 0;
    return new Entry(kind, name, saved, unreadable, exact, doubtful, notes());
  }
}
