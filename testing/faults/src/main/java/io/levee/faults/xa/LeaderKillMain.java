package io.levee.faults.xa;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Run;
import io.levee.faults.history.Event;
import io.levee.faults.history.Finding;
import io.levee.faults.history.History;
import io.levee.faults.system.Child;
import io.levee.faults.xa.LeaderKill.Reconnect;
import io.levee.faults.xa.LeaderKill.Role;
import io.levee.faults.xa.Moment.Step;
import io.levee.faults.xa.Moment.When;
import io.levee.faults.xa.OrderTransaction.Ending;
import io.levee.faults.xa.OrderTransaction.Manager;
import io.levee.faults.xa.OrderTransaction.Messages;
import io.levee.faults.xa.OrderTransaction.Work;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.RedeliveryPolicy;

/**
 * The clients of a {@link LeaderKill}, and their transaction manager. They wait at their moments
 * for a barrier, whose action has the parent kill the leader. So one kill catches each at its step.
 */
final class LeaderKillMain {

  // Commands on standard input.
  static final String WORK = "work";
  static final String SCAN = "scan";
  static final String KILLED = "killed";
  static final String ELECTED = "elected";

  // Replies, each after the first word.
  static final String SAYS = "clients:";
  static final String KILL = "kill";
  static final String OUTCOME = "outcome";
  static final String DONE = "done";

  /** The limit of a command, which includes several waits for a broker. */
  static final Duration LIMIT = Run.LIMIT.multipliedBy(4);

  private static final int MAX_ATTEMPTS = 5;
  private static final int TIMEOUT_SECONDS = 600;

  /** Inline, in a chunk, and split over several Raft entries. */
  private static final int[] SIZES = {0, 0, 0, 0, 0, 0, 5_000, 5_000, 5_000, 1_200_000};

  private final History history;
  private final String database;
  private final String urls;
  private final LeaderKill kill;
  private final CompletableFuture<Void> killed = new CompletableFuture<>();
  private final CompletableFuture<Void> elected = new CompletableFuture<>();
  private final CyclicBarrier barrier;
  private final Tripwire ofRecovery;

  private LeaderKillMain(History history, String database, String urls, LeaderKill kill) {
    this.history = history;
    this.database = database;
    this.urls = urls;
    this.kill = kill;
    boolean inRecovery = kill.inRecovery().isPresent();
    barrier =
        new CyclicBarrier(
            inRecovery ? 1 : kill.roles().size(),
            () -> {
              say(KILL);
              killed.join();
            });
    ofRecovery = new Tripwire(kill.moments().get(0));
    ofRecovery.armed.set(inRecovery);
  }

  /** {@link LeaderKillOrders} passes the arguments and sends the commands. */
  public static void main(String[] arguments) throws Exception {
    BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    AtomicReference<LeaderKillMain> round = new AtomicReference<>();
    Child.serve(line -> {
      switch (line) {
        case KILLED -> round.get().killed.complete(null);
        case ELECTED -> round.get().elected.complete(null);
        default -> commands.add(line);
      }
    });
    Coordinator.open(Path.of(arguments[1]));
    XAResource database = Coordinator.recoveryResource(arguments[2]);
    AtomicReference<XAResource[]> resources = new AtomicReference<>(new XAResource[0]);
    RecoveryManager recovery = Coordinator.recovery(resources::get);
    try (History history = new History(Path.of(arguments[0]))) {
      while (true) {
        String[] words = commands.take().split(" ", -1);
        if (words[0].equals(WORK)) {
          LeaderKill kill =
              LeaderKill.all().stream()
                  .filter(each -> each.toString().equals(words[1]))
                  .findFirst()
                  .orElseThrow();
          round.set(new LeaderKillMain(history, arguments[2], arguments[3], kill));
          round.get().work(new SplittableRandom(Long.parseLong(words[2])));
        } else {
          try (Link link = round.get().connectRecovery()) {
            resources.set(new XAResource[] {database, JmsMessages.resource(link.session, link)});
            recovery.scan();
          }
        }
        say(DONE);
      }
    }
  }

  private static void say(String reply) {
    System.out.println(SAYS + " " + reply);
  }

  private Link connectRecovery() throws JMSException {
    return new Link("recovery", kill.inRecovery().orElse(Reconnect.FAILOVER), ofRecovery);
  }

  private void work(SplittableRandom seeds) throws InterruptedException {
    Map<String, Child.Task> clients = new TreeMap<>();
    kill.roles().forEach(role -> clients.put(role.name(), new Application(role, seeds.split())));
    Child.runAll(clients);
  }

  /** Stops one client at a moment until the leader is dead. */
  private final class Tripwire {

    private final Moment moment;
    private final AtomicBoolean armed = new AtomicBoolean();
    private volatile boolean tripped;

    Tripwire(Moment moment) {
      this.moment = moment;
    }

    /** Returns whether the leader was killed here. Between calls, it also awaits the next one. */
    boolean trips(Moment now) {
      if (!moment.equals(now) || !armed.getAndSet(false)) {
        return false;
      }
      try {
        barrier.await(2 * Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
      } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
        throw new IllegalStateException("The leader was not killed at " + moment, e);
      }
      if (now.when() == When.BEFORE || now.when() == When.AFTER) {
        elected.join();
      }
      tripped = true;
      return true;
    }
  }

  /** An XA connection to the cluster that reports each XA call to a tripwire. */
  private final class Link implements Probe, AutoCloseable {

    private final String name;
    private final Tripwire tripwire;
    private final XAConnection connection;
    private final XASession session;

    /** Makes the next commit or rollback fail, which leaves the prepared branch to recovery. */
    private volatile boolean closeBeforeSecondPhase;

    /** The name must be unique among the open connections, and valid as a URL scheme. */
    Link(String name, Reconnect reconnect, Tripwire tripwire) throws JMSException {
      this.name = name;
      this.tripwire = tripwire;
      TripwireTransport.register(name, tripwire::trips);
      String url =
          "failover:(%s)?maxReconnectDelay=200".formatted(urls.replace("tcp:", name + ":"));
      if (reconnect == Reconnect.NEW_CONNECTION) {
        url += "&maxReconnectAttempts=0&startupMaxReconnectAttempts=600";
      }
      connection = new ActiveMQXAConnectionFactory(url).createXAConnection();
      connection.start();
      session = connection.createXASession();
    }

    @Override
    public void pass(Moment moment) {
      tripwire.trips(moment);
      if (closeBeforeSecondPhase
          && (moment.equals(Moment.before(Step.COMMIT))
              || moment.equals(Moment.before(Step.ROLLBACK)))) {
        close();
      }
    }

    @Override
    public void called(Xid branch, String result) {
      history.write(name, Decisions.fileOf(branch), Event.STEP, "broker " + result);
    }

    @Override
    public void close() {
      try {
        connection.close();
      } catch (JMSException e) {
        // A connection to a killed leader cannot be closed cleanly.
        if (!(e.getCause() instanceof IOException)) {
          throw new IllegalStateException("Cannot close the connection of " + name, e);
        }
      }
    }
  }

  /**
   * Commits a transaction, runs the one that loses its leader, and retries until another commits.
   */
  private final class Application implements Child.Task {

    private final Role role;
    private final SplittableRandom random;
    private final Tripwire tripwire;
    private final List<Event> outcomes = new ArrayList<>();
    private Link link;
    private OrderTransaction.Client client;

    Application(Role role, SplittableRandom random) {
      this.role = role;
      this.random = random;
      tripwire = new Tripwire(role.moment());
    }

    @Override
    public void run() {
      try {
        Coordinator manager = new Coordinator(database);
        transact(manager);
        link.close();
        manager.disconnect();
        say(OUTCOME + " " + Fault.label(outcomes.get(1)) + " " + outcomes.size());
      } catch (JMSException | SQLException | RuntimeException e) {
        Finding finding = e instanceof Finding.Failure known ? known.finding() : Finding.FAILED;
        history.report(finding, role + " after " + outcomes + ": " + History.describe(e));
        throw new IllegalStateException(role + " failed", e);
      }
    }

    private void transact(Manager manager) throws JMSException {
      connect(manager);
      Finding.FAILED.unless(attempt(Ending.COMMIT), "It cannot commit even without a fault");
      boolean inRecovery = kill.inRecovery().isPresent();
      link.closeBeforeSecondPhase = inRecovery;
      tripwire.armed.set(!inRecovery);
      attempt(kill.ending());
      Finding.FAILED.unless(inRecovery || tripwire.tripped, "It did not reach its moment");
      do {
        Finding.STALLED.unless(outcomes.size() < maxAttempts(), "It cannot commit again");
        if (role.reconnect() == Reconnect.NEW_CONNECTION
            || ((ActiveMQConnection) link.connection).isClosed()) {
          link.close();
          connect(manager);
        }
      } while (!attempt(Ending.COMMIT));
    }

    /**
     * A rollback before the kill leaves the client a copy of its order. The next leader refuses
     * that copy until the client gives it up at its redelivery limit; see decision 022.
     */
    private int maxAttempts() {
      boolean keepsCopy =
          role.reconnect() == Reconnect.FAILOVER
              && role.work() != Work.SEND
              && kill.inRecovery().isEmpty()
              && (kill.ending() == Ending.ROLLBACK || kill.ending() == Ending.VETO);
      return MAX_ATTEMPTS + (keepsCopy ? RedeliveryPolicy.DEFAULT_MAXIMUM_REDELIVERIES : 0);
    }

    private void connect(Manager manager) throws JMSException {
      link = new Link(role.name(), role.reconnect(), tripwire);
      Messages messages = new JmsMessages(link.session, link, role.orders(), Run.LIMIT, random);
      client =
          new OrderTransaction.Client(
              role.name(),
              history,
              manager,
              messages,
              role.work(),
              role.invoices(),
              TIMEOUT_SECONDS,
              link,
              random);
    }

    /**
     * Delists as containers do. If end() fails inside commit() instead, Narayana skips the
     * rollback, and ActiveMQ's consumer never acknowledges again.
     */
    private boolean attempt(Ending ending) {
      var transaction =
          new OrderTransaction(client, ending, SIZES[random.nextInt(SIZES.length)], true);
      Event outcome = transaction.run();
      outcomes.add(outcome);
      // The kill may fail a send, through the connection or by marking the branch rollback-only.
      boolean excused = tripwire.tripped && transaction.hadWork();
      Optional<Exception> failure =
          transaction.failure().filter(e -> !(excused && e instanceof JMSException));
      if (failure.isPresent()) {
        throw Finding.FAILED.failure("A transaction failed", failure.get());
      }
      Finding.STALLED.unless(transaction.hadWork(), "It got no further order");
      return outcome == Event.COMMITTED;
    }
  }
}
