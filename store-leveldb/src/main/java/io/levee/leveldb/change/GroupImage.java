package io.levee.leveldb.change;

import io.levee.leveldb.key.CrashMarks;
import io.levee.leveldb.key.GroupRecord;
import io.levee.leveldb.key.InFlightRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A consumer group and its in-flight messages (at most 10,000), indexed by position and by
 * redelivery time. Used only under the writer lock, and by recovery before the first commit.
 *
 * <p>A message is due at its stored time, unless it has a lease by the monotonic clock. Such a
 * lease is not stored, because an opening of the store ends every lease.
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
   * @param nextDueAtMillis the earliest redelivery time by the store's clock
   * @param nextLeaseEndMillis the earliest one by the monotonic clock
   */
  public record State(
      GroupRecord record,
      int inFlight,
      long committed,
      OptionalLong nextDueAtMillis,
      OptionalLong nextLeaseEndMillis) {}

  private record Flight(InFlightRecord record, boolean monotonic, Due due) {}

  private final NavigableMap<Long, Flight> inFlight = new TreeMap<>();
  private final NavigableSet<Due> byStoreClock = new TreeSet<>();
  private final NavigableSet<Due> byMonotonicClock = new TreeSet<>();
  private GroupRecord record;
  private long alone;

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
    return Optional.ofNullable(inFlight.get(position)).map(Flight::record);
  }

  /** When the lease of a message in flight ends by the monotonic clock, if that measures it. */
  public OptionalLong leaseEnd(long position) {
    Flight flight = inFlight.get(position);
    return flight.monotonic ? OptionalLong.of(flight.due.atMillis) : OptionalLong.empty();
  }

  /** The position of the message that a worker runs alone, or 0. */
  public long alone() {
    return alone;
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
  public Iterable<Long> dueAt(long nowMillis, long monotonicMillis) {
    List<Long> few =
        Stream.concat(passed(byStoreClock, nowMillis), passed(byMonotonicClock, monotonicMillis))
            .map(Due::position)
            .sorted()
            .toList();
    return few.size() < FEW
        ? few
        : () ->
            inFlight.values().stream()
                .filter(each -> each.due.atMillis <= (each.monotonic ? monotonicMillis : nowMillis))
                .map(each -> each.due.position)
                .iterator();
  }

  private static Stream<Due> passed(NavigableSet<Due> schedule, long nowMillis) {
    return schedule.headSet(new Due(nowMillis, Long.MAX_VALUE), true).stream().limit(FEW);
  }

  /** Sets or removes a message in flight, and its lease by the monotonic clock if it has one. */
  public void put(long position, Optional<InFlightRecord> flight, OptionalLong leaseEndMillis) {
    Flight before = inFlight.remove(position);
    if (before != null) {
      scheduleOf(before).remove(before.due);
      alone = alone == position ? 0 : alone;
    }
    if (flight.isPresent()) {
      Due due = new Due(leaseEndMillis.orElse(flight.get().dueAtMillis()), position);
      Flight now = new Flight(flight.get(), leaseEndMillis.isPresent(), due);
      inFlight.put(position, now);
      scheduleOf(now).add(due);
      if (CrashMarks.crashedAlone(now.record.unfinished()) && !now.record.isInterrupted()) {
        alone = position;
      }
    }
  }

  private NavigableSet<Due> scheduleOf(Flight flight) {
    return flight.monotonic ? byMonotonicClock : byStoreClock;
  }

  State state() {
    return new State(
        record, inFlight.size(), committed(), earliest(byStoreClock), earliest(byMonotonicClock));
  }

  private static OptionalLong earliest(NavigableSet<Due> schedule) {
    return schedule.isEmpty() ? OptionalLong.empty() : OptionalLong.of(schedule.first().atMillis());
  }
}
