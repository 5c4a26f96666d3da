package io.levee.leveldb.change;

import io.levee.leveldb.key.Due;
import io.levee.leveldb.key.ScheduleRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The schedules of all log topics or all queues, ordered by due time. It has no entry per delayed
 * message. Used under the writer lock, and by recovery.
 */
public final class ScheduleTable {

  private record Next(Due due, int id) {}

  private final Map<Integer, ScheduleRecord> byId = new HashMap<>();
  private final TreeSet<Next> inOrder =
      new TreeSet<>(Comparator.comparing(Next::due).thenComparingInt(Next::id));

  /** Returns the schedule of a topic or queue. */
  public ScheduleRecord of(int id) {
    return byId.getOrDefault(id, ScheduleRecord.NONE);
  }

  /** Returns the ids of those that may have a due message, the earliest first. */
  public List<Integer> dueAt(long nowMillis) {
    return inOrder.isEmpty() || inOrder.first().due().atMillis() > nowMillis
        ? List.of()
        : inOrder.stream()
            .takeWhile(next -> next.due().atMillis() <= nowMillis)
            .map(Next::id)
            .toList();
  }

  /** Adds what was read from disk. */
  public void restore(int id, ScheduleRecord schedule) {
    change(id, schedule);
  }

  void change(int id, ScheduleRecord schedule) {
    inOrder.remove(new Next(of(id).from(), id));
    if (schedule.equals(ScheduleRecord.NONE)) {
      byId.remove(id);
    } else {
      byId.put(id, schedule);
      inOrder.add(new Next(schedule.from(), id));
    }
  }
}
