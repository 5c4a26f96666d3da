package io.levee.faults.clients.oracle;

import io.levee.faults.check.Delivery;
import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.oracle.Problem.Kind;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sorts the history of a series by lane and trial, and judges each. Not thread-safe. */
public final class Trials {
  /** How soon after the broker's return each lane must commit again. */
  public static final Duration RESUME_LIMIT = Duration.ofSeconds(15);

  private record Key(Lane lane, int trial) {}

  private final History history;
  private final List<Lane> lanes;
  private final List<Disruption> events = new ArrayList<>();
  private final Map<Key, Work> work = new HashMap<>();
  private final List<Problem> problems = new ArrayList<>();
  private int read;

  /** Declares the rules of the lanes' messages in {@code history}. */
  public Trials(History history, List<Lane> lanes) {
    this.history = history;
    this.lanes = List.copyOf(lanes);
    Payload.declareRules(history);
  }

  public List<Lane> lanes() {
    return lanes;
  }

  /** Returns the number of the new trial. */
  public int begin(Disruption event) {
    events.add(event);
    return current();
  }

  public int current() {
    return events.size();
  }

  /** Returns what is known as of the last {@link #refresh}. */
  public Work work(Lane lane, int trial) {
    return work.computeIfAbsent(new Key(lane, trial), key -> new Work());
  }

  private Work work(Payload payload) {
    return work(payload.lane(), payload.trial());
  }

  /** Returns whether a confirmed message of any trial is still on its way. */
  public boolean missesMessages() {
    refresh();
    return work.values().stream().anyMatch(each -> !each.pending().isEmpty());
  }

  /** Reads the new entries of the history. */
  public void refresh() {
    for (Entry entry : history.entries(read)) {
      read++;
      if (entry.event() == Event.STEP && !entry.subject().equals(Entry.NONE)) {
        String[] words = entry.detail().split(" ", 2);
        add(entry, Mark.valueOf(words[0]), words[1]);
      } else if (isPayload(entry.subject())) {
        Payload payload = Payload.parse(entry.subject());
        work(payload).add(payload, entry);
      }
    }
  }

  private static boolean isPayload(String subject) {
    return subject.contains(":");
  }

  private void add(Entry entry, Mark mark, String detail) {
    if (isPayload(entry.subject())) {
      Payload payload = Payload.parse(entry.subject());
      work(payload).add(mark, payload, entry.time());
      if (mark == Mark.DEAD_LETTERED || mark == Mark.REFUSED) {
        add(payload, Kind.valueOf(mark.name()), detail);
      }
      return;
    }
    int trial = Integer.parseInt(entry.subject());
    if (mark == Mark.IN_DOUBT || mark == Mark.REFUSED) {
      add(trial, entry.client(), Kind.valueOf(mark.name()), "", detail);
    } else {
      (entry.client().equals(History.CAMPAIGN) ? lanes : List.of(Lane.parse(entry.client())))
          .forEach(lane -> work(lane, trial).add(mark, detail, entry.time()));
    }
  }

  /** Returns the messages that were lost, doubled or torn, once the queues are drained. */
  public List<Delivery.Violation> violations() {
    refresh();
    // A broker may dispatch a message before it has stored it and confirmed the send.
    return new Delivery(history)
        .violations().stream()
            .filter(each -> each.finding() != Finding.LOST || isConfirmed(Payload.of(each.item())))
            .toList();
  }

  private boolean isConfirmed(Payload payload) {
    return work(payload).confirmed.contains(payload);
  }

  /** Judges all lanes and trials, once the queues are drained. Call it once. */
  public Outcome judge() {
    Set<Payload> violated = new HashSet<>();
    for (Delivery.Violation each : violations()) {
      Kind kind =
          each.finding() == Finding.PHANTOM ? Kind.TORN : Kind.valueOf(each.finding().name());
      if (violated.add(Payload.of(each.item()))) {
        add(Payload.of(each.item()), kind, each.item().queue() + ": " + each.reason());
      }
    }
    List<Outcome.Sample> samples = new ArrayList<>();
    for (int trial = 1; trial <= current(); trial++) {
      for (Lane lane : lanes) {
        Work done = work(lane, trial);
        if (done.stall.isEmpty()) {
          done.pending().stream()
              .filter(each -> !violated.contains(each))
              .forEach(each -> add(each, Kind.INCOMPLETE, "is still queued"));
        }
        checkResumed(lane, trial);
        int rollbacks =
            done.rollbacks() - deferredRollbacks(lane, trial) + deferredRollbacks(lane, trial + 1);
        if (!event(trial).interrupts()) {
          checkUndisturbed(lane, trial, rollbacks);
        }
        samples.add(
            new Outcome.Sample(
                lane,
                event(trial),
                done.collected(),
                rollbacks,
                done.repeats(),
                done.resumedAfter.orElse(Duration.ZERO)));
      }
    }
    return new Outcome(samples, List.copyOf(problems));
  }

  /**
   * Counts the rollbacks in a trial without an interruption that belong to the trial before. An XA
   * consumer pays for a failover with its next message, which can come that late.
   */
  private int deferredRollbacks(Lane lane, int trial) {
    boolean possible =
        lane.isXa()
            && trial > 1
            && trial <= current()
            && event(trial - 1).interrupts()
            && !event(trial).interrupts();
    return possible
        ? Math.min(work(lane, trial).rollbacksBeforeEvent(), lane.stack().sessions())
        : 0;
  }

  private void checkResumed(Lane lane, int trial) {
    Optional<Work.Stall> stall = work(lane, trial).stall;
    Optional<Duration> after = work(lane, trial).resumedAfter;
    if (stall.isPresent()) {
      Kind kind = stall.get().staysDispatched() ? Kind.STAYS_DISPATCHED : Kind.INCOMPLETE;
      add(trial, lane, kind, "", stall.get().description());
    } else if (after.isEmpty()) {
      add(trial, lane, Kind.INCOMPLETE, "", "no job committed after the broker's return");
    } else if (after.get().compareTo(RESUME_LIMIT) > 0) {
      add(trial, lane, Kind.LATE, "", "commits resumed after " + after.get().toMillis() + " ms");
    }
  }

  /** Without a lost connection, a rollback or a disconnect is how a broker refuses a request. */
  private void checkUndisturbed(Lane lane, int trial, int rollbacks) {
    if (rollbacks > 0) {
      add(trial, lane, Kind.REFUSED, "commit", rollbacks + " rollbacks without an interruption");
    }
    for (String cause : work(lane, trial).disconnects) {
      add(trial, lane, Kind.REFUSED, "connection", "disconnected: " + cause);
    }
  }

  private Disruption event(int trial) {
    return events.get(trial - 1);
  }

  private void add(Payload payload, Kind kind, String detail) {
    // The clients retry until the broker has started, so only safety counts in the warm-up.
    if (payload.trial() != Payload.WARM_UP || kind.isSafety()) {
      add(
          Math.max(1, payload.trial()),
          payload.lane(),
          kind,
          payload.kind().name(),
          payload + " " + detail);
    }
  }

  private void add(int trial, Object client, Kind kind, String subject, String detail) {
    problems.add(new Problem(trial, event(trial), client.toString(), kind, subject, detail));
  }
}
