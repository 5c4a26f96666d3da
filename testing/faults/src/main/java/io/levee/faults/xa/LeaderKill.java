package io.levee.faults.xa;

import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.xa.Moment.Step;
import io.levee.faults.xa.Moment.When;
import io.levee.faults.xa.OrderTransaction.Ending;
import io.levee.faults.xa.OrderTransaction.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One kill of a cluster's leader, while a client in every {@link Role} waits at one of the moments.
 *
 * @param ending how the clients end the transaction that loses its leader
 * @param inRecovery if present, the clients disconnect before the second phase, and the leader dies
 *     under Narayana's recovery, which reconnects so. It has one thread, and so one moment.
 */
record LeaderKill(Ending ending, List<Moment> moments, Optional<Reconnect> inRecovery)
    implements Fault<Brokers> {

  /** How a client reaches the next leader. */
  enum Reconnect {
    /** The {@code failover:} transport reconnects and replays open transactions, as by default. */
    FAILOVER,
    /** The connection fails, and the application opens another one, as a connection pool does. */
    NEW_CONNECTION
  }

  /** One client. It has queues of its own. */
  record Role(String name, Moment moment, Work work, Reconnect reconnect) {

    Optional<String> orders() {
      return Optional.of(XaOrders.ORDERS + "." + name).filter(queue -> work != Work.SEND);
    }

    String invoices() {
      return XaOrders.INVOICES + "." + name;
    }
  }

  static List<LeaderKill> all() {
    List<LeaderKill> kills = new ArrayList<>();
    kills.add(
        atWork(
            Ending.COMMIT,
            List.of(
                Moment.after(Step.FIRST_OPERATION),
                Moment.after(Step.WORK),
                Moment.before(Step.COMMIT)),
            Step.END,
            Step.PREPARE,
            Step.COMMIT));
    kills.add(atWork(Ending.ROLLBACK, List.of(), Step.ROLLBACK));
    kills.add(atWork(Ending.VETO, List.of(Moment.after(Step.PREPARE)), Step.ROLLBACK));
    kills.add(
        atWork(Ending.ONE_PHASE_COMMIT, List.of(Moment.after(Step.END)), Step.ONE_PHASE_COMMIT));
    for (Step step : List.of(Step.RECOVER, Step.COMMIT, Step.ROLLBACK)) {
      Ending ending = step == Step.ROLLBACK ? Ending.VETO : Ending.COMMIT;
      for (Moment moment : around(step)) {
        for (Reconnect reconnect : Reconnect.values()) {
          if (step != Step.RECOVER || moment.when() != When.LOST) {
            kills.add(new LeaderKill(ending, List.of(moment), Optional.of(reconnect)));
          }
        }
      }
    }
    return kills;
  }

  private static LeaderKill atWork(Ending ending, List<Moment> single, Step... calls) {
    List<Moment> moments = new ArrayList<>(single);
    Stream.of(calls).map(LeaderKill::around).forEach(moments::addAll);
    return new LeaderKill(ending, moments, Optional.empty());
  }

  private static List<Moment> around(Step call) {
    return Stream.of(When.LOST, When.UNANSWERED, When.AFTER).map(w -> new Moment(w, call)).toList();
  }

  /** Returns every combination of moment, reconnect and work. */
  List<Role> roles() {
    List<Role> roles = new ArrayList<>();
    for (Moment moment : moments) {
      for (Reconnect reconnect : Reconnect.values()) {
        for (Work work : Work.values()) {
          roles.add(new Role("client-" + roles.size(), moment, work, reconnect));
        }
      }
    }
    return roles;
  }

  @Override
  public Heal inject(Round<? extends Brokers> round) throws Exception {
    round.run().workload(LeaderKillOrders.class).run(this, round.number());
    return Heal.NONE;
  }

  @Override
  public String toString() {
    return inRecovery.map(how -> "recovery-" + moments.get(0) + "-" + how).orElse(ending.name());
  }
}
