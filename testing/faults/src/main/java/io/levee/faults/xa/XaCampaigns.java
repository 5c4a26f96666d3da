package io.levee.faults.xa;

import io.levee.faults.check.Delivery;
import io.levee.faults.check.Progress;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.cluster.fault.BrokerFault;
import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Need;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Run;
import java.util.List;

/** The rows of the table of campaigns whose workload is {@link XaOrders}. */
public final class XaCampaigns {

  private static final Option RIG =
      Option.choice(
          "--rig", "with all, the rounds take them in turn", "all", Rig.STORE, Rig.BROKER);

  private static final Option SERVER =
      Option.choice(
          Database.TYPE.name(),
          "needs Debian's postgresql or mariadb-server",
          Database.Type.POSTGRESQL,
          Database.Type.MARIADB);

  /** With this many rounds, a topology gets 100 faults of its brokers. */
  private static final int ROUNDS_PER_TOPOLOGY = 110;

  private XaCampaigns() {}

  public static List<Campaign<?>> all() {
    return List.of(
        crashes(),
        clusterXa(),
        workers("exactly-once", "long-lived XA clients through kills and timeouts", false)
            .faults(BrokerFault.KILL),
        workers("exactly-once-delayed", "the same, with delayed invoices", true)
            .faults(BrokerFault.KILL),
        workers("xa-power-cut", "XA clients and delayed invoices through power cuts", true)
            .faults(BrokerFault.POWER_CUT)
            .needs(Need.DISKS),
        consumer("consumer-xa", 110, "kills an embedded XA consumer and its database", false)
            .faults(ConsumerFault.KILL, ConsumerFault.CRASH)
            .plan(ConsumerFault.plan(11, ConsumerFault.CRASH))
            .options(Database.TYPE, ConsumerOrders.OUTSIDE_XA),
        consumer("consumer-xa-events", 70, "database events in that consumer's commits", true)
            .faults(ConsumerFault.values())
            .shuffled()
            .plan(ConsumerFault.plan(5, ConsumerFault.KILL))
            .options(SERVER));
  }

  /** Each round is a series. */
  static Campaign<Database> crashes() {
    return new Campaign<>(
            "xa-crashes",
            2000,
            "halts a process at each step of two-phase commit and of recovery",
            Database::inFile)
        .workload((run, database) -> new HaltedOrders(run, database, crashPlan(run)))
        .faults(CrashPoint.values())
        .plan((round, faults, random) -> List.of(faults.get(round / 2 % faults.size())))
        .checks(Delivery.CHECK, XaOrders.NOTHING_IN_DOUBT)
        .series(1, 1, 1)
        .options(RIG);
  }

  private static HaltedOrders.Plan crashPlan(Run run) {
    Rig rig = run.variant(RIG, List.of(Rig.values()));
    return new HaltedOrders.Plan(rig, run.random().nextLong());
  }

  private static Campaign<Brokers> clusterXa() {
    List<LeaderKill> kills = LeaderKill.all();
    Campaign<Brokers> campaign =
        new Campaign<>(
                "cluster-xa", kills.size(), "kills the leader at each XA call", Brokers::replicated)
            .workload(LeaderKillOrders::new)
            .checks(Delivery.CHECK, XaOrders.NOTHING_IN_DOUBT);
    kills.forEach(campaign::faults);
    return campaign;
  }

  private static Campaign<Brokers> workers(String name, String summary, boolean delayed) {
    int shapes = Brokers.Shape.values().length;
    return new Campaign<>(name, shapes * ROUNDS_PER_TOPOLOGY, summary, Brokers::chosen)
        .workload((run, brokers) -> new WorkerOrders(run, brokers, delayed))
        .faults(WorkerFault.values())
        .plan(WorkerFault::plan)
        .checks(
            new Progress(WorkerOrders.PROGRESS_LIMIT), Delivery.CHECK, XaOrders.NOTHING_IN_DOUBT)
        .series(ROUNDS_PER_TOPOLOGY, shapes, 1)
        .needs(Database::requireInstalled)
        .options(Brokers.TOPOLOGY, Database.TYPE, WorkerOrders.LOGINS, WorkerOrders.JVM_OPTIONS);
  }

  private static Campaign<Database> consumer(
      String name, int rounds, String summary, boolean events) {
    return new Campaign<Database>(name, rounds, summary, Database::start)
        .workload((run, database) -> new ConsumerOrders(run, database, events))
        .checks(Delivery.CHECK, XaOrders.NOTHING_IN_DOUBT)
        .needs(Database::requireInstalled)
        .options(ConsumerOrders.MAX_RUN, ConsumerOrders.ATTEMPTS);
  }
}
