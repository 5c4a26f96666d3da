package io.levee.leveldb.tools.repair.context;

import io.levee.store.LostMessage;
import io.levee.store.RepairReport;
import io.levee.store.RepairReport.Entry;
import io.levee.store.RepairReport.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Collects the outcome of a rebuild in bounded memory. */
public final class ReportBuilder {

  private static final int MAX_ENTRIES = 1_000;
  private static final int MAX_TEXTS = 100;
  private static final int MAX_FIRST_LOST = 10;
  private static final Set<Kind> MESSAGES =
      EnumSet.of(Kind.DESTINATION, Kind.LOG_TOPIC, Kind.DELAYED, Kind.DELAYED_JOB);

  private static final Comparator<Entry> ORDER =
      Comparator.comparing((Entry entry) -> !entry.affected())
          .thenComparing(Entry::lost, Comparator.reverseOrder())
          .thenComparing(Entry::kind)
          .thenComparing(Entry::name);

  private final List<Entry> entries = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<LostMessage> first = new ArrayList<>();
  private final Consumer<LostMessage> list;
  private int firstCertain;
  private long listed;
  private long omitted;
  private long saved;
  private long lost;
  private long mayRedeliver;
  private boolean exact = true;

  /** {@code list} receives every loss. */
  public ReportBuilder(Consumer<LostMessage> list) {
    this.list = list;
  }

  public void lose(LostMessage loss) {
    list.accept(loss);
    listed++;
    // Certain losses say more than ranges, so they displace them.
    int at = loss.certain() ? firstCertain++ : first.size();
    if (at < MAX_FIRST_LOST) {
      first.add(at, loss);
      first.subList(Math.min(MAX_FIRST_LOST, first.size()), first.size()).clear();
    }
    firstCertain = Math.min(firstCertain, MAX_FIRST_LOST);
  }

  public void add(Entry entry) {
    if (MESSAGES.contains(entry.kind())) {
      saved += entry.saved();
      lost += entry.lost();
      mayRedeliver += entry.mayRedeliver();
      exact &= entry.exact();
    }
    entries.add(entry);
    if (entries.size() == 2 * MAX_ENTRIES) {
      trim();
    }
  }

  /** Counts messages that a branch no longer holds. Its other resources may have committed. */
  public void redeliver(long messages) {
    mayRedeliver += messages;
  }

  public void note(String note) {
    if (notes.size() <= MAX_TEXTS) {
      notes.add(note);
    }
  }

  /** Whether anything so far was lost, changed or is in doubt, if only a name. */
  public boolean showsDamage() {
    return listed > 0 || entries.stream().anyMatch(Entry::affected);
  }

  /** Notes that messages may be lost which no entry accounts for. */
  public void markInexact() {
    exact = false;
  }

  public RepairReport build(List<String> damage, List<String> earlierLists) {
    trim();
    return new RepairReport(
        saved,
        lost,
        exact,
        Math.min(saved, mayRedeliver),
        entries,
        omitted,
        bounded(notes),
        bounded(damage),
        listed,
        first,
        earlierLists);
  }

  private void trim() {
    entries.sort(ORDER);
    List<Entry> excess = entries.subList(Math.min(MAX_ENTRIES, entries.size()), entries.size());
    omitted += excess.size();
    excess.clear();
  }

  private static List<String> bounded(List<String> texts) {
    return texts.size() <= MAX_TEXTS
        ? texts
        : Stream.concat(texts.stream().limit(MAX_TEXTS - 1), Stream.of("More are not listed."))
            .toList();
  }
}
