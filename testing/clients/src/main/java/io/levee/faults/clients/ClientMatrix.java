package io.levee.faults.clients;

import io.levee.faults.Command;
import io.levee.faults.check.Delivery;
import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Outcome;
import io.levee.faults.clients.oracle.Table;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.Brokers.Shape;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Check;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Finding;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;

/**
 * The row {@code client-matrix}. A round has each event once. The series alternate between one
 * broker and a change of leader. At its end, a series repeats its rounds on KahaDB as the control.
 */
public final class ClientMatrix {

  private static final int SERIES_ROUNDS = 5;

  /** A busy machine must not cause an election of its own. */
  private static final int ELECTION_TIMEOUT_MILLIS = 2000;

  private static final Option STACKS = stacksOption();
  private static final Option NO_CONTROL =
      Option.flag("--no-control", "skips KahaDB, so that every problem of Levee counts");

  private ClientMatrix() {}

  public static void main(String[] arguments) throws IOException {
    Command.runAndExit(List.of(campaign()), arguments);
  }

  static Campaign<Brokers> campaign() {
    return row(run -> brokers(run, Store.LEVEE, changesLeader(run)), ClientMatrix::compare);
  }

  private static Campaign<Brokers> row(
      Campaign.TopologyFactory<Brokers> topology, Check<Brokers> judge) {
    String summary = "real client stacks through broker faults, with KahaDB as the control";
    return new Campaign<>("client-matrix", 2 * SERIES_ROUNDS, summary, topology)
        .workload((run, brokers) -> new ClientStack(run, brokers, stacks(run)))
        .series(SERIES_ROUNDS, 2, 1)
        .faults(Stream.of(Disruption.values()).map(Trial::new).toArray(Trial[]::new))
        .plan((round, faults, random) -> faults)
        .options(STACKS, NO_CONTROL, Options.JOBS.withFallback(1))
        .checks(judge);
  }

  private static Option stacksOption() {
    String any =
        Stream.of(Stack.values())
            .map(stack -> Pattern.quote(stack.toString()))
            .collect(Collectors.joining("|", "(", ")"));
    String help = "with commas; default all of " + List.of(Stack.values());
    return new Option("--stacks", "LIST", any + "(," + any + ")*", "", help);
  }

  private static List<Stack> stacks(Run run) {
    List<String> names = List.of(run.options().text(STACKS).split(",", -1));
    return Stream.of(Stack.values())
        .filter(stack -> names.contains("") || names.contains(stack.toString()))
        .toList();
  }

  private static boolean changesLeader(Run run) {
    Trial leader = new Trial(Disruption.LEADER);
    return run.faults().contains(leader)
        && (run.number() % 2 == 1 || run.faults().stream().allMatch(leader::equals));
  }

  private static Brokers brokers(Run run, Store store, boolean changesLeader) {
    Shape several = store == Store.LEVEE ? Shape.CLUSTER : Shape.STANDBY;
    Brokers brokers = new Brokers(run, changesLeader ? several : Shape.SINGLE, run.directory());
    if (store == Store.KAHADB) {
      brokers.settings().otherAdapter(KahaDBPersistenceAdapter.class);
    } else if (changesLeader) {
      brokers.settings().adapter("electionTimeoutMillis", ELECTION_TIMEOUT_MILLIS);
    }
    run.print(Fault.label(store) + ", " + Fault.label(brokers.shape()));
    return brokers;
  }

  private static void compare(Run run, Brokers brokers) throws Exception {
    Delivery.report(run.history(), run.workload(ClientStack.class).trials().violations());
    Outcome levee = judge(run);
    levee.samples().forEach(each -> run.tally().add("messages", each.event(), each.messages()));
    brokers.close(); // the control needs the CPUs
    Outcome control = run.options().flag(NO_CONTROL) ? Outcome.NONE : runControl(run);
    new Table(levee, control).lines().forEach(run::print);
    levee.worseThan(control).stream()
        .filter(problem -> !problem.kind().isSafety()) // reported above, with their traces
        .forEach(problem -> run.history().report(problem.kind().finding(), problem.toString()));
  }

  private static Outcome judge(Run run) {
    Outcome outcome = run.workload(ClientStack.class).trials().judge();
    outcome.problems().forEach(problem -> run.history().note("problem: " + problem));
    return outcome;
  }

  /** The control's problems fail nothing. Its logs stay as long as those of Levee's series. */
  private static Outcome runControl(Run levee) throws Exception {
    AtomicReference<Outcome> outcome = new AtomicReference<>(Outcome.NONE);
    Campaign<Brokers> control =
        row(
            run -> brokers(run, Store.KAHADB, changesLeader(levee)),
            (run, brokers) -> outcome.set(judge(run)));
    levee.history().report(Finding.FAILED, "KahaDB broke off", levee.repeatAs(control, "kahadb"));
    return outcome.get();
  }

  /** One event under the load of {@link ClientStack}, until the clients have caught up again. */
  private record Trial(Disruption event) implements Fault<Brokers> {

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
}
