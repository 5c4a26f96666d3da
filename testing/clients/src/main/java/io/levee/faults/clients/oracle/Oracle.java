package io.levee.faults.clients.oracle;

import io.levee.faults.clients.model.Item;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Finding.Kind;
import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks one lane in one round. The history must be complete, with the queues drained. */
public final class Oracle {

  /** How soon after the broker's return each lane must commit again. */
  public static final Duration RESUME_LIMIT = Duration.ofSeconds(15);

  private final Lane lane;
  private final Round round;
  private final Work work;
  private final int rollbacks;
  private final List<Finding> findings = new ArrayList<>();

  private Oracle(Lane lane, Round round, Work work, int rollbacks) {
    this.lane = lane;
    this.round = round;
    this.work = work;
    this.rollbacks = rollbacks;
  }

  /** Judges all lanes of a finished run. */
  public static Outcome judge(History history, List<Round> rounds) {
    List<Outcome.Sample> samples = new ArrayList<>();
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < rounds.size(); i++) {
      Round round = rounds.get(i);
      for (Lane lane : history.lanes()) {
        Work work = history.work(lane, round.number());
        int rollbacks =
            work.rollbacks()
                - deferredRollbacks(history, lane, rounds, i)
                + deferredRollbacks(history, lane, rounds, i + 1);
        findings.addAll(new Oracle(lane, round, work, rollbacks).check());
        samples.add(
            new Outcome.Sample(
                lane,
                round,
                work.collected(),
                rollbacks,
                work.repeats(),
                work.resumedAfter().orElse(Duration.ZERO)));
      }
      for (Entry error : history.campaignErrors()) {
        if (History.roundOf(error) == round.number()) {
          Kind kind = error.event() == Event.IN_DOUBT ? Kind.IN_DOUBT : Kind.REFUSED;
          findings.add(new Finding(round, History.CAMPAIGN, kind, "", error.detail()));
        }
      }
    }
    return new Outcome(samples, findings);
  }

  /**
   * Counts the rollbacks in a round without an interruption that belong to the round before. An XA
   * consumer pays for a failover with its next message, which can come that late.
   */
  private static int deferredRollbacks(History history, Lane lane, List<Round> rounds, int index) {
    boolean possible =
        lane.stack().transactions() == Stack.Transactions.XA
            && index > 0
            && index < rounds.size()
            && rounds.get(index - 1).event().interrupts()
            && !rounds.get(index).event().interrupts();
    if (!possible) {
      return 0;
    }
    int early = history.work(lane, rounds.get(index).number()).rollbacksBeforeFault();
    return Math.min(early, lane.stack().sessions());
  }

  private List<Finding> check() {
    for (Item item : work.pending()) {
      if (!work.trail(item).has(Event.LEFT)) {
        add(Kind.LOST, item, "was confirmed");
      } else if (work.stall().isEmpty()) {
        add(Kind.INCOMPLETE, item, "is still queued");
      }
    }
    for (Item item : work.items()) {
      Trail trail = work.trail(item);
      trail.all(Event.DEAD_LETTERED).forEach(e -> add(Kind.DEAD_LETTERED, item, e.detail()));
      trail.all(Event.REFUSED).forEach(e -> add(Kind.REFUSED, item, e.detail()));
      if (lane.stack().transactions() == Stack.Transactions.XA) {
        checkExactlyOnce(item, trail);
      }
    }
    checkResumed();
    if (!round.event().interrupts()) {
      checkUndisturbed();
    }
    return findings;
  }

  private void checkExactlyOnce(Item item, Trail trail) {
    int commits = trail.count(Event.COMMITTED);
    int arrivals = trail.count(Event.ARRIVED);
    Trail result = work.trail(item.as(Item.Kind.RESULT));
    boolean order = item.kind() == Item.Kind.ORDER;
    if (commits > 1 || (arrivals > 1 && (commits > 0 || item.kind() == Item.Kind.RESULT))) {
      add(Kind.DOUBLED, item, "committed %d times, arrived %d times".formatted(commits, arrivals));
    } else if (order && trail.has(Event.LEFT) && result.has(Event.COMMITTED)) {
      add(Kind.DOUBLED, item, "is still queued after its job committed");
    } else if (item.kind() == Item.Kind.RESULT && arrivals > 0 && commits == 0) {
      add(Kind.TORN, item, "arrived without a commit of the second resource");
    } else if (trail.has(Event.ROLLED_BACK) && (arrivals > 0 || trail.has(Event.RECEIVED))) {
      add(Kind.TORN, item, "was delivered although its send was rolled back");
    }
  }

  private void checkResumed() {
    if (work.stall().isPresent()) {
      Work.Stall stall = work.stall().get();
      add(stall.staysDispatched() ? Kind.STAYS_DISPATCHED : Kind.INCOMPLETE, stall.description());
    } else if (work.resumedAfter().isEmpty()) {
      add(Kind.INCOMPLETE, "no job committed after the broker's return");
    } else if (work.resumedAfter().get().compareTo(RESUME_LIMIT) > 0) {
      add(Kind.LATE, "commits resumed after %d ms".formatted(work.resumedAfter().get().toMillis()));
    }
  }

  /** Without a lost connection, a rollback or a disconnect is how a broker refuses a request. */
  private void checkUndisturbed() {
    if (rollbacks > 0) {
      String detail = rollbacks + " rollbacks without an interruption";
      findings.add(new Finding(round, lane.toString(), Kind.REFUSED, "commit", detail));
    }
    for (Entry lost : work.disconnects()) {
      String detail = "disconnected: " + lost.detail();
      findings.add(new Finding(round, lane.toString(), Kind.REFUSED, "connection", detail));
    }
  }

  private void add(Kind kind, Item item, String detail) {
    findings.add(
        new Finding(round, lane.toString(), kind, item.kind().name(), item + " " + detail));
  }

  private void add(Kind kind, String detail) {
    findings.add(new Finding(round, lane.toString(), kind, "", detail));
  }
}
