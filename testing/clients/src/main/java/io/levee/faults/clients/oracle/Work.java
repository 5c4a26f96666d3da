package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Item;
import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What one lane did with the messages of one round. */
public final class Work {

  /** Why the campaign stopped waiting, as of that moment. */
  record Stall(String description, boolean staysDispatched) {}

  /** Longer than any handler and any redelivery delay. */
  public static final Duration SILENCE = Duration.ofSeconds(5);

  private final Map<Item, Trail> trails = new LinkedHashMap<>();
  private final Set<Item> handledAfterReturn = new HashSet<>();
  private final Set<Item> handledBeforeFault = new HashSet<>();
  private final List<Entry> disconnects = new ArrayList<>();
  private boolean faulted;
  private Entry brokerBack;
  private Entry lastReceived;
  private Duration resumedAfter;
  private Stall stall;
  private boolean idle;
  private int collected;
  private int handlerRuns;

  Work() {}

  void add(Item item, Entry entry) {
    trails.computeIfAbsent(item, key -> new Trail()).add(entry);
    switch (entry.event()) {
      case RECEIVED -> {
        lastReceived = entry;
        handlerRuns++;
      }
      case HANDLED -> {
        if (!faulted) {
          handledBeforeFault.add(item);
        }
        if (brokerBack != null) {
          handledAfterReturn.add(item.as(Item.Kind.RESULT));
        }
      }
      case ARRIVED -> {
        collected += trail(item).count(Event.ARRIVED) == 1 ? 1 : 0;
        // A result from before the event proves nothing.
        if (resumedAfter == null && handledAfterReturn.contains(item)) {
          resumedAfter = between(brokerBack, entry);
        }
      }
      default -> {}
    }
  }

  /** Adds an entry that is about no single message. */
  void add(Entry entry) {
    switch (entry.event()) {
      case FAULT -> faulted = true;
      case BROKER_BACK -> brokerBack = entry;
      case IDLE -> idle = true;
      case DISCONNECTED -> disconnects.add(entry);
      case GAVE_UP -> stall = stallAt(entry);
      default -> throw new IllegalArgumentException("Not about a round: " + entry);
    }
  }

  private Stall stallAt(Entry entry) {
    int dispatched = Integer.parseInt(entry.detail());
    boolean silent = lastReceived == null || between(lastReceived, entry).compareTo(SILENCE) >= 0;
    List<Item> pending = pending();
    String description =
        "%d pending %s, %d dispatched%s"
            .formatted(
                pending.size(),
                pending.stream().limit(3).toList(),
                dispatched,
                idle ? "" : ", and a send hangs");
    return new Stall(description, dispatched > 0 && silent);
  }

  /** The journal has only the time of day. */
  private static Duration between(Entry earlier, Entry later) {
    Duration time =
        Duration.between(LocalTime.parse(earlier.time()), LocalTime.parse(later.time()));
    return time.compareTo(Duration.ofHours(-12)) < 0 ? time.plusDays(1) : time;
  }

  /** Returns whether the lane has sent all its messages, and none is still on its way. */
  public boolean isComplete() {
    return idle && pending().isEmpty();
  }

  /** Returns the number of distinct messages that have arrived, which shows progress. */
  public int collected() {
    return collected;
  }

  /** Returns the number of confirmed orders. */
  public long orders() {
    return items().stream()
        .filter(item -> item.kind() == Item.Kind.ORDER && trail(item).has(Event.SENT))
        .count();
  }

  /** Returns how often a handler has started. */
  public int handlerRuns() {
    return handlerRuns;
  }

  /** Returns the confirmed messages that have had no effect yet. */
  List<Item> pending() {
    return trails.keySet().stream().filter(this::isPending).toList();
  }

  private boolean isPending(Item item) {
    Trail trail = trail(item);
    if (item.kind() == Item.Kind.SCRATCH || trail.wasCollected()) {
      return false;
    }
    return (trail.has(Event.SENT) || trail.has(Event.COMMITTED))
        && !(item.kind() == Item.Kind.ORDER && trail(item.as(Item.Kind.RESULT)).wasCollected());
  }

  /** Counts the finished handler runs without a result, and the XA sends that rolled back. */
  int rollbacks() {
    int rollbacks = 0;
    for (Item item : items()) {
      rollbacks += futileRuns(item) + trail(item).count(Event.ROLLED_BACK);
    }
    return rollbacks;
  }

  /** Counts the orders whose first run had finished before the round's event, and rolled back. */
  int rollbacksBeforeFault() {
    return (int) handledBeforeFault.stream().filter(order -> futileRuns(order) > 0).count();
  }

  private int futileRuns(Item order) {
    int runs = trail(order).count(Event.HANDLED);
    return Math.max(0, runs - trail(order.as(Item.Kind.RESULT)).count(Event.ARRIVED));
  }

  /** Counts the messages that arrived again. */
  int repeats() {
    return trails.values().stream().mapToInt(t -> Math.max(0, t.count(Event.ARRIVED) - 1)).sum();
  }

  Set<Item> items() {
    return trails.keySet();
  }

  Trail trail(Item item) {
    Trail trail = trails.get(item);
    return trail == null ? new Trail() : trail;
  }

  List<Entry> disconnects() {
    return disconnects;
  }

  Optional<Stall> stall() {
    return Optional.ofNullable(stall);
  }

  /** Returns the time from the broker's return to the first result of a later handler run. */
  Optional<Duration> resumedAfter() {
    return Optional.ofNullable(resumedAfter);
  }
}
