package io.levee.leveldb.change;

import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A consumer group and its in-flight messages (at most 10,000), indexed by position and by
 * redelivery time. Used only under the writer lock, and by recovery before the first commit.
 */
public final class GroupImage {

  /**
   * Up to this many due messages are sorted. With more, all in-flight ones are scanned in order.
   */
  private static final int FEW = 100;

  private record Due(long atMillis, long position) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(atMillis, other.atMillis);
      return byTime != 0 ? byTime : Long.compare(position, other.position);
    }
  }

  /**
   * The state of a group that readers see.
   *
   * @param inFlight how many messages are not settled
   * @param committed the position up to which all messages are settled
   * @param nextDueAtMillis the earliest redelivery time of a message in flight
   */
  public record State(
      GroupRecord record, int inFlight, long committed, OptionalLong nextDueAtMillis) {}

  private final NavigableMap<Long, InFlightRecord> inFlight = new TreeMap<>();
  private final NavigableSet<Due> due = new TreeSet<>();
  private GroupRecord record;

  GroupImage(GroupRecord record) {
    this.record = record;
  }

  /** Its options, position and counters. */
  public GroupRecord record() {
    return record;
  }

  void change(GroupRecord newRecord) {
    record = newRecord;
  }

  /** How many messages are dispatched and not settled. */
  public int inFlight() {
    return inFlight.size();
  }

  /** A message that is dispatched and not settled. */
  public Optional<InFlightRecord> find(long position) {
    return Optional.ofNullable(inFlight.get(position));
  }

  /** The positions of all messages in flight, in order. */
  public List<Long> positions() {
    return new ArrayList<>(inFlight.keySet());
  }

  /** The positions of those before {@code first}, in order. */
  public List<Long> below(long first) {
    return new ArrayList<>(inFlight.headMap(first).keySet());
  }

  /** The position up to which all messages are settled. */
  public long committed() {
    return inFlight.isEmpty() ? record.position() : inFlight.firstKey() - 1;
  }

  /** Returns the positions due for redelivery, in order. Lazy, so that taking a few is cheap. */
  public Iterable<Long> dueAt(long nowMillis) {
    NavigableSet<Due> passed = due.headSet(new Due(nowMillis, Long.MAX_VALUE), true);
    List<Long> few = passed.stream().limit(FEW).map(Due::position).sorted().toList();
    return few.size() < FEW
        ? few
        : () ->
            inFlight.entrySet().stream()
                .filter(flight -> flight.getValue().dueAtMillis() <= nowMillis)
                .map(Map.Entry::getKey)
                .iterator();
  }

  /** Sets or removes a message in flight. */
  public void put(long position, Optional<InFlightRecord> flight) {
    InFlightRecord before =
        flight.isPresent() ? inFlight.put(position, flight.get()) : inFlight.remove(position);
    if (before != null) {
      due.remove(new Due(before.dueAtMillis(), position));
    }
    flight.ifPresent(now -> due.add(new Due(now.dueAtMillis(), position)));
  }

  State state() {
    return new State(
        record,
        inFlight.size(),
        committed(),
        due.isEmpty() ? OptionalLong.empty() : OptionalLong.of(due.first().atMillis()));
  }
}
