package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.history.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What one lane did with the messages of one trial. */
public final class Work {

  /** Why the campaign stopped waiting, as of that moment. */
  record Stall(String description, boolean staysDispatched) {}

  /** Longer than any handler and any redelivery delay. */
  public static final Duration SILENCE = Duration.ofSeconds(5);

  final Set<Payload> confirmed = new LinkedHashSet<>();
  final List<String> disconnects = new ArrayList<>();
  Optional<Stall> stall = Optional.empty();

  /** The time from the broker's return to the first result of a later handler run. */
  Optional<Duration> resumedAfter = Optional.empty();

  /** What has arrived or is dead-lettered, and the orders of such results. */
  private final Set<Payload> done = new HashSet<>();

  // These two add up all results of an order.
  private final Map<Payload, Integer> handled = new HashMap<>();
  private final Map<Payload, Integer> arrivals = new HashMap<>();

  private final Set<Payload> handledBeforeEvent = new HashSet<>();
  private final Set<Payload> handledAfterReturn = new HashSet<>();
  private boolean eventBegun;
  private Instant brokerBack;
  private Instant lastHandlerRun = Instant.EPOCH;
  private boolean idle;
  private int handlerRuns;
  private int rolledBackSends;

  Work() {}

  /** Adds an entry of the transaction that sends {@code payload}. */
  void add(Payload payload, Entry entry) {
    switch (entry.event()) {
      case COMMITTED -> confirmed.add(payload);
      case ROLLED_BACK -> rolledBackSends++;
      case RECEIVE -> {
        lastHandlerRun = entry.time();
        handlerRuns++;
      }
      default -> {}
    }
  }

  void add(Mark mark, Payload payload, Instant time) {
    Payload anyAttempt = payload.as(payload.kind());
    switch (mark) {
      case BOOKED -> confirmed.add(payload);
      case DEAD_LETTERED -> finish(payload);
      case HANDLED -> {
        handled.merge(anyAttempt, 1, Integer::sum);
        if (!eventBegun) {
          handledBeforeEvent.add(anyAttempt);
        } else if (brokerBack != null) {
          handledAfterReturn.add(payload);
        }
      }
      case COLLECTED -> {
        if (payload.kind() != Payload.Kind.ORDER) { // the last drain does not complete an order
          finish(payload);
          arrivals.merge(anyAttempt, 1, Integer::sum);
        }
        // A result from before the event proves nothing.
        if (resumedAfter.isEmpty() && handledAfterReturn.contains(payload)) {
          resumedAfter = Optional.of(Duration.between(brokerBack, time));
        }
      }
      default -> {}
    }
  }

  /** Adds a mark that is about no single message. */
  void add(Mark mark, String detail, Instant time) {
    switch (mark) {
      case EVENT_BEGINS -> eventBegun = true;
      case BROKER_BACK -> brokerBack = time;
      case IDLE -> idle = true;
      case DISCONNECTED -> disconnects.add(detail);
      case GAVE_UP -> stall = Optional.of(stall(Integer.parseInt(detail), time));
      default -> {}
    }
  }

  private void finish(Payload payload) {
    done.add(payload);
    if (payload.kind() == Payload.Kind.RESULT) {
      done.add(payload.as(Payload.Kind.ORDER));
    }
  }

  private Stall stall(int dispatched, Instant time) {
    List<Payload> pending = pending();
    String description =
        "%d pending %s, %d dispatched%s"
            .formatted(
                pending.size(),
                pending.stream().limit(3).toList(),
                dispatched,
                idle ? "" : ", and a send hangs");
    return new Stall(description, dispatched > 0 && !time.isBefore(lastHandlerRun.plus(SILENCE)));
  }

  /** Returns whether the lane has sent all its messages, and none is still on its way. */
  public boolean isComplete() {
    return idle && pending().isEmpty();
  }

  /** Returns the number of distinct messages that have arrived, which shows progress. */
  public int collected() {
    return arrivals.size();
  }

  /** Returns the number of confirmed orders. */
  public long orders() {
    return confirmed.stream().filter(each -> each.kind() == Payload.Kind.ORDER).count();
  }

  /** Returns how often a handler has started. */
  public int handlerRuns() {
    return handlerRuns;
  }

  /** Returns the confirmed messages that have had no effect yet. */
  List<Payload> pending() {
    return confirmed.stream()
        .filter(each -> each.kind() != Payload.Kind.SCRATCH && !done.contains(each))
        .toList();
  }

  /** Counts the finished handler runs without a result, and the XA sends that rolled back. */
  int rollbacks() {
    return rolledBackSends + handled.keySet().stream().mapToInt(this::futileRuns).sum();
  }

  /** Counts the orders whose first run had finished before the event, and rolled back. */
  int rollbacksBeforeEvent() {
    return (int) handledBeforeEvent.stream().filter(result -> futileRuns(result) > 0).count();
  }

  private int futileRuns(Payload result) {
    return Math.max(0, handled.get(result) - arrivals.getOrDefault(result, 0));
  }

  /** Counts the messages that arrived again. */
  int repeats() {
    return arrivals.values().stream().mapToInt(count -> count - 1).sum();
  }
}
