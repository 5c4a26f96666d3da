package io.levee.faults.clients;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.system.TestBroker;
import java.util.List;

/** One event under the load of {@link ClientStack}, until the clients have caught up again. */
record Trial(Disruption event) implements Fault<Brokers> {

  @Override
  public boolean appliesTo(Brokers brokers) {
    return (event == Disruption.LEADER) == (brokers.shape() != Brokers.Shape.SINGLE);
  }

  @Override
  public Heal inject(Round<? extends Brokers> round) throws Exception {
    Run run = round.run();
    ClientStack clients = run.workload(ClientStack.class);
    int trial = clients.beginTrial(event, round.random());
    switch (event) {
      case DROP -> BrokerFault.DROP_CONNECTIONS.inject(round).heal();
      case RESTART -> BrokerFault.RESTART.inject(round).heal();
      case KILL -> BrokerFault.KILL.inject(round).heal();
      case LEADER -> changeLeader(round.topology(), round.number() % 2 == 0);
      case DELETE -> new Deleter(trial, run).run(round.topology().active().url(), round.random());
    }
    List<Lane> stalled = clients.endTrial();
    run.print(
        "trial %d, %s%s"
            .formatted(
                trial, event, stalled.isEmpty() ? "" : "; stalled and reopened: " + stalled));
    return Heal.NONE;
  }

  /** Unlike after {@link BrokerFault#KILL}, the same node cannot become active again. */
  private static void changeLeader(Brokers brokers, boolean kill) throws Exception {
    TestBroker active = brokers.active();
    if (kill) {
      active.kill();
    } else {
      active.terminate();
    }
    brokers.cluster().awaitActiveAmong(brokers.cluster().others(active));
    brokers.startStopped();
  }

  @Override
  public String toString() {
    return event.toString();
  }
}
