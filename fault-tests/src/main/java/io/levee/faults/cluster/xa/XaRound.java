package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.BrokerCluster;
import io.levee.faults.cluster.BrokerProcess;
import io.levee.faults.cluster.CampaignFailure;
import io.levee.faults.xa.Body;
import io.levee.faults.xa.Database;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One kill of the leader at one point, with a client in every {@link Role}. */
final class XaRound {

  private final BrokerCluster cluster;
  private final Database database;
  private final XaRecovery recovery;
  private final KillPoint point;
  private final List<Role> roles;
  private final Map<Role, List<Attempt>> attempts = new LinkedHashMap<>();

  XaRound(
      BrokerCluster cluster, Database database, XaRecovery recovery, KillPoint point, int number) {
    this.cluster = cluster;
    this.database = database;
    this.recovery = recovery;
    this.point = point;
    this.roles = Role.inRound(number);
  }

  /** Returns what was wrong after recovery. The killed node is running again. */
  List<String> run(SplittableRandom random) throws Exception {
    cluster.awaitCaughtUp();
    BrokerProcess leader = cluster.awaitActive();
    try (Queues queues = new Queues(cluster)) {
      for (Role role : roles) {
        queues.offer(role.orderQueue(), role.offeredOrders());
      }
    }
    work(new CyclicBarrier(roles.size(), () -> kill(leader)), random);
    List<String> faults = new ArrayList<>(recover(new CyclicBarrier(1, () -> kill(leader))));
    leader.start();
    faults.addAll(compare());
    return faults;
  }

  /** Returns the outcome of each client's transaction at the kill point. */
  List<Attempt.Outcome> outcomes() {
    return attempts.values().stream().map(all -> all.get(1).outcome()).toList();
  }

  private void kill(BrokerProcess leader) {
    if (!leader.isActive()) {
      throw new CampaignFailure("Node " + leader + " lost the leadership before it was killed");
    }
    leader.note(point.toString());
    leader.kill();
    if (point.moment().timing() == Moment.Timing.AFTER) {
      try {
        cluster.awaitActive();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("Interrupted while waiting for a new leader", e);
      }
    }
  }

  private void work(CyclicBarrier kill, SplittableRandom random) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Map<Role, Future<List<Attempt>>> running = new LinkedHashMap<>();
      for (Role role : roles) {
        Tripwire tripwire = new Tripwire(point.moment(), kill);
        XaClient client = new XaClient(role, cluster, tripwire, random.split());
        running.put(role, threads.submit(() -> client.run(point.ending(), database)));
      }
      long limit = 2 * BrokerCluster.TIMEOUT.toSeconds();
      for (Role role : roles) {
        attempts.put(role, running.get(role).get(limit, TimeUnit.SECONDS));
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private List<String> recover(CyclicBarrier kill) throws Exception {
    Tripwire tripwire = new Tripwire(point.moment(), kill);
    attempts.values().stream()
        .flatMap(List::stream)
        .filter(attempt -> !attempt.usesDatabase() && attempt.outcome() == Attempt.Outcome.UNKNOWN)
        .forEach(recovery::acceptHeuristicRecord);
    if (!point.ending().inRecovery()) {
      return recovery.run(point.recoveryClient(), tripwire);
    }
    int prepared = recovery.preparedOnBroker().length;
    if (prepared != roles.size()) {
      throw new CampaignFailure(
          "Expected %d prepared branches before recovery, found %d"
              .formatted(roles.size(), prepared));
    }
    tripwire.arm();
    List<String> left = recovery.run(point.recoveryClient(), tripwire);
    if (!tripwire.hasTripped()) {
      throw new CampaignFailure("Recovery did not reach the kill point " + point);
    }
    return left;
  }

  private List<String> compare() throws Exception {
    List<String> faults = new ArrayList<>();
    List<Body> rows =
        database.rows().stream().map(row -> new Body(row.order(), row.bytes())).toList();
    try (Queues queues = new Queues(cluster)) {
      for (Role role : roles) {
        new XaVerdict(
                role.work(),
                role.offeredOrders(),
                attempts.get(role),
                rows.stream().filter(row -> role.owns(row.order())).toList(),
                queues.drain(role.orderQueue()).stream().map(Body::order).toList(),
                queues.drain(role.bookingQueue()))
            .faults()
            .forEach(fault -> faults.add(role + ": " + fault));
      }
      queues.drain("ActiveMQ.DLQ").forEach(body -> faults.add("dead-lettered: " + body));
    }
    return faults;
  }
}
