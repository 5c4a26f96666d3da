package io.levee.faults.xa;

import io.levee.faults.check.Delivery;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import io.levee.faults.system.Child;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Orders for the clients of a {@link LeaderKillMain}, which each {@link LeaderKill} runs once. */
final class LeaderKillOrders extends BrokerOrders {

  /** One each for the transaction before the kill, the one at the kill, and the one after it. */
  private static final int ORDERS_PER_CLIENT = 3;

  /** A scan can be lost to the kill, and an orphaned branch must be seen twice. */
  private static final int MAX_SCANS = 4;

  private Child clients;
  private int kills;

  LeaderKillOrders(Run run, Brokers brokers) throws IOException, SQLException {
    super(run, brokers, Database.start(run, Database.Type.H2));
    brokers.settings().adapter("electionTimeoutMillis", 3_000);
  }

  @Override
  void startClients() throws IOException {
    Object[] arguments = {log("narayana"), database.url(), brokers.cluster().urls()};
    clients =
        run.launch(
            "clients.log", List.of("-Xmx1g"), line -> false, LeaderKillMain.class, arguments);
  }

  void run(LeaderKill kill, int round) throws Exception {
    List<LeaderKill.Role> roles = kill.roles();
    List<Item> orders = new ArrayList<>();
    for (LeaderKill.Role role : roles) {
      for (int number = 1; number <= ORDERS_PER_CLIENT && role.orders().isPresent(); number++) {
        orders.add(new Item(role.orders().get(), "round-" + round, number));
      }
    }
    TestBroker leader = brokers.active();
    String offer = history.begin(AUDIT, Event.SEND, orders);
    JmsMessages.offer(leader.url(), orders);
    history.end(AUDIT, offer, Event.COMMITTED);

    Child.Task killLeader =
        () -> {
          Finding.FAILED.unless(
              leader.isActive(), "Node " + leader + " lost the leadership before it was killed");
          leader.kill();
          kills++;
        };
    int killsBefore = kills;
    command(LeaderKillMain.WORK + " " + kill + " " + random.nextLong(), killLeader);
    if (kill.inRecovery().isPresent()) {
      int prepared = prepared().size();
      Finding.FAILED.unless(
          prepared == roles.size(),
          "Expected %d prepared branches before recovery, found %d"
              .formatted(roles.size(), prepared));
    }
    for (int scan = 0; scan < MAX_SCANS && !inDoubt().isEmpty(); scan++) {
      command(LeaderKillMain.SCAN, killLeader);
    }
    Finding.FAILED.unless(kills == killsBefore + 1, "No client reached the moment of " + kill);
    reportInDoubt();
    brokers.startStopped();
    for (LeaderKill.Role role : roles) {
      if (role.orders().isPresent()) {
        consume(role.orders().get(), false);
      }
      consume(role.invoices(), false);
    }
    reportDeadLetters();
    // A later round would drain what this leader withholds.
    recordRows();
    Delivery.report(history, new Delivery(history).violations());
  }

  /** Each round has its own audit. */
  @Override
  public boolean finishesAfterFailure() {
    return false;
  }

  /** Serves the clients until they have carried out the command. */
  private void command(String command, Child.Task killLeader) throws Exception {
    clients.send(command);
    while (true) {
      String[] words = clients.expect(LeaderKillMain.SAYS, LeaderKillMain.LIMIT).split(" ", -1);
      switch (words[0]) {
        case LeaderKillMain.KILL -> {
          killLeader.run();
          clients.send(LeaderKillMain.KILLED);
          brokers.active();
          clients.send(LeaderKillMain.ELECTED);
        }
        case LeaderKillMain.OUTCOME -> {
          run.tally().add("clients", "at-the-kill", 1);
          run.tally().add("outcomes at the kill", words[1], 1);
          run.tally().max("transactions", "most-of-one-client", Long.parseLong(words[2]));
        }
        case LeaderKillMain.DONE -> {
          return;
        }
        default -> throw new IllegalStateException("Unknown reply " + words[0]);
      }
    }
  }

  /**
   * Narayana cannot learn the outcome of a one-phase commit that got no reply, and keeps a
   * heuristic record for the operator. No resource has a branch for it.
   */
  @Override
  Set<InDoubt> inDoubtElsewhere() throws IOException, SQLException {
    Set<String> onePhase =
        history.operations().stream()
            .filter(each -> each.outcome() == Event.UNKNOWN)
            .filter(each -> each.sends().stream().noneMatch(i -> i.queue().equals(Database.ROWS)))
            .map(Operation::id)
            .collect(Collectors.toSet());
    Set<InDoubt> found = super.inDoubtElsewhere();
    found.removeIf(each -> onePhase.contains(each.name()));
    return found;
  }

  /** Each round has emptied its queues. */
  @Override
  void drain() throws InterruptedException {
    clients.requireAlive();
    clients.close();
    brokers.verify();
  }
}
