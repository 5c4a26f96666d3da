package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.BrokerInspector;
import io.levee.faults.xa.Body;
import io.levee.faults.xa.Database;
import io.levee.system.ClusterFailure;
import io.levee.system.TestBroker;
import io.levee.system.TestCluster;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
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
import org.apache.activemq.ActiveMQConnectionFactory;

/** One kill of the leader with a client in every {@link Role}. */
final class XaRound {

  private static final String DEAD_LETTERS = "ActiveMQ.DLQ";

  private final TestCluster cluster;
  private final Database database;
  private final XaRecovery recovery;

  /** Recovery uses the first of the points. */
  private final KillPoint point;

  private final List<Role> roles;
  private final Map<Role, List<Attempt>> attempts = new LinkedHashMap<>();

  XaRound(
      TestCluster cluster,
      Database database,
      XaRecovery recovery,
      List<KillPoint> points,
      int number) {
    this.cluster = cluster;
    this.database = database;
    this.recovery = recovery;
    this.point = points.get(0);
    this.roles = Role.inRound(number, points);
  }

  /** Returns what was wrong after recovery. The killed node is running again. */
  List<String> run(SplittableRandom random) throws Exception {
    cluster.awaitCaughtUp();
    TestBroker leader = cluster.awaitActive();
    offerOrders(leader);
    work(new CyclicBarrier(roles.size(), () -> kill(leader)), random);
    List<String> faults = new ArrayList<>(recover(new CyclicBarrier(1, () -> kill(leader))));
    leader.launch();
    faults.addAll(compare());
    return faults;
  }

  /** Returns the outcomes of the transactions that lost their leader at {@code at}. */
  List<Attempt.Outcome> outcomes(KillPoint at) {
    return roles.stream()
        .filter(role -> role.point().equals(at))
        .map(role -> attempts.get(role).get(1).outcome())
        .toList();
  }

  /** Returns the most transactions that one client ran, including the one before the kill. */
  int mostAttempts() {
    return attempts.values().stream().mapToInt(List::size).max().orElse(0);
  }

  private static void kill(TestBroker leader) {
    if (!leader.isActive()) {
      throw new ClusterFailure("Node " + leader + " lost the leadership before it was killed");
    }
    leader.kill();
  }

  private void work(CyclicBarrier kill, SplittableRandom random) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Map<Role, Future<List<Attempt>>> running = new LinkedHashMap<>();
      for (Role role : roles) {
        Tripwire tripwire = new Tripwire(cluster, role.point().moment(), kill);
        XaClient client = new XaClient(role, cluster, tripwire, random.split());
        running.put(role, threads.submit(() -> client.run(database)));
      }
      long limit = 4 * TestCluster.TIMEOUT.toSeconds();
      for (Role role : roles) {
        attempts.put(role, running.get(role).get(limit, TimeUnit.SECONDS));
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private List<String> recover(CyclicBarrier kill) throws Exception {
    Tripwire tripwire = new Tripwire(cluster, point.moment(), kill);
    attempts.values().stream()
        .flatMap(List::stream)
        .filter(attempt -> !attempt.usesDatabase() && attempt.outcome() == Attempt.Outcome.UNKNOWN)
        .forEach(recovery::acceptHeuristicRecord);
    if (!point.ending().inRecovery()) {
      return recovery.run(point.recoveryClient(), tripwire);
    }
    int prepared = new BrokerInspector(cluster).prepared().size();
    if (prepared != roles.size()) {
      throw new ClusterFailure(
          "Expected %d prepared branches before recovery, found %d"
              .formatted(roles.size(), prepared));
    }
    tripwire.arm();
    List<String> left = recovery.run(point.recoveryClient(), tripwire);
    if (!tripwire.hasTripped()) {
      throw new ClusterFailure("Recovery did not reach the kill point " + point);
    }
    return left;
  }

  private List<String> compare() throws Exception {
    List<String> faults = new ArrayList<>();
    List<Body> rows =
        database.rows().stream().map(row -> new Body(row.order(), row.bytes())).toList();
    for (Role role : roles) {
      new XaVerdict(
              role.work(),
              role.offeredOrders(),
              attempts.get(role),
              rows.stream().filter(row -> role.owns(row.order())).toList(),
              drain(role.orderQueue()).stream().map(Body::order).toList(),
              drain(role.bookingQueue()))
          .faults()
          .forEach(fault -> faults.add(role + ": " + fault));
    }
    drain(DEAD_LETTERS).forEach(body -> faults.add("dead-lettered: " + body));
    return faults;
  }

  private void offerOrders(TestBroker leader) throws JMSException {
    try (Connection connection = new ActiveMQConnectionFactory(leader.url()).createConnection()) {
      Session session = connection.createSession(Session.SESSION_TRANSACTED);
      MessageProducer producer = session.createProducer(null);
      for (Role role : roles) {
        for (long order : role.offeredOrders()) {
          BytesMessage message = session.createBytesMessage();
          message.writeLong(order);
          producer.send(session.createQueue(role.orderQueue()), message);
        }
      }
      session.commit();
    }
  }

  private List<Body> drain(String queue) throws JMSException, IOException, InterruptedException {
    List<Body> bodies = new ArrayList<>();
    for (Message message : new BrokerInspector(cluster).drain(queue)) {
      byte[] bytes = message.getBody(byte[].class);
      bodies.add(Body.read(new ByteArrayInputStream(bytes), bytes.length));
    }
    return bodies;
  }
}
