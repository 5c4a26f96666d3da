package io.levee.faults.cluster.edit;

import static io.levee.faults.cluster.edit.Letters.BILLING;
import static io.levee.faults.cluster.edit.Letters.IDLE;
import static io.levee.faults.cluster.edit.Letters.LASTING;
import static io.levee.faults.cluster.edit.Letters.PARKED;
import static io.levee.faults.cluster.edit.Letters.SHIPPING;
import static io.levee.faults.cluster.load.QueueClients.DEAD_LETTERS;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.levee.faults.cluster.Brokers;
import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Workload.Pace;
import io.levee.faults.history.Finding;
import io.levee.system.TestBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.JMX;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.activemq.broker.jmx.BrokerMBeanSupport;
import org.apache.activemq.broker.jmx.QueueViewMBean;

/**
 * A SIGKILL of the active broker while copies of {@link Letters} move. In a cluster, another node
 * takes over. An operation is repeated until a kill has interrupted it, and must then succeed.
 */
public enum LetterFault implements Fault<Brokers> {
  /** No operator: the kill follows a dead letter. */
  DEAD_LETTER,
  /** {@code levee move} from a queue without consumers. */
  PARK,
  JMX_RETRY,
  /** {@code levee move} from a queue with consumers, which takes their messages too. */
  PARK_DISPATCHED,
  RETRY,
  /** A JMX move from a queue with a consumer, which keeps its messages. */
  JMX_PARK,
  RETRY_PARKED;

  private static final int MAX_TRIES = 10;

  @Override
  public Heal inject(Round<? extends Brokers> round) throws Exception {
    Run run = round.run();
    Brokers brokers = round.topology();
    Letters letters = run.workload(Letters.class);
    letters.slowQueue = this == PARK_DISPATCHED ? BILLING : "";
    for (int tried = 0; tried < MAX_TRIES; tried++) {
      // A longer operation is easier to hit.
      letters.addBacklog(1 + tried);
      if (this == RETRY_PARKED) {
        PARK.complete(run, brokers);
      }
      boolean hit = interrupt(round, round.random().nextInt(1 + (60 >> tried)));
      run.count(hit ? "interrupted" : "ended first", Fault.label(this));
      brokers.recover();
      if (hit) {
        if (this != DEAD_LETTER) {
          complete(run, brokers);
        }
        letters.slowQueue = "";
        return Heal.NONE;
      }
    }
    throw Finding.FAILED.failure(this + " ended before its kill " + MAX_TRIES + " times");
  }

  private boolean interrupt(Round<? extends Brokers> round, int delayMillis) throws Exception {
    Run run = round.run();
    Brokers brokers = round.topology();
    TestBroker active = brokers.active();
    MBeanServerConnection jmx = connect(active);
    Callable<Long> counter =
        switch (this) {
          case DEAD_LETTER -> queue(jmx, DEAD_LETTERS)::getEnqueueCount;
          case PARK, PARK_DISPATCHED, JMX_PARK -> queue(jmx, PARKED)::getEnqueueCount;
          case JMX_RETRY, RETRY, RETRY_PARKED -> queue(jmx, source())::getDequeueCount;
        };
    long before = counter.call();
    Future<Boolean> operation = start(run, active, jmx);
    // A JMX call is at work at once, but the command first starts a JVM.
    if (this != JMX_PARK && this != JMX_RETRY) {
      run.await(this + " to begin", () -> counter.call() > before || operation.isDone());
    }
    run.setPace(Pace.FULL); // the kill also leaves sends to repeat
    Thread.sleep(delayMillis);
    boolean kills = !operation.isDone();
    if (kills) {
      active.kill();
    }
    run.setPace(Pace.LIGHT);
    if (kills) {
      run.workload(Letters.class).kills.incrementAndGet();
      run.count("kills", Fault.label(brokers.shape()));
      if (brokers.shape() == Brokers.Shape.CLUSTER) {
        brokers.cluster().awaitActiveAmong(brokers.cluster().others(active));
      }
    }
    return this == DEAD_LETTER || !operation.get(Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private void complete(Run run, Brokers brokers) throws Exception {
    TestBroker active = brokers.active();
    start(run, active, connect(active)).get(Run.LIMIT.toSeconds(), TimeUnit.SECONDS);
    run.count("completed", Fault.label(this));
  }

  private String source() {
    return switch (this) {
      case PARK -> IDLE;
      case PARK_DISPATCHED -> BILLING;
      case JMX_PARK -> SHIPPING;
      case RETRY_PARKED -> PARKED;
      case DEAD_LETTER, JMX_RETRY, RETRY -> DEAD_LETTERS;
    };
  }

  /** The result is false if a kill has ended the operation. Any other error fails the run. */
  private Future<Boolean> start(Run run, TestBroker active, MBeanServerConnection jmx)
      throws JMException {
    Letters letters = run.workload(Letters.class);
    QueueViewMBean source = queue(jmx, source());
    List<String> park = List.of("move", "DIR", source(), "--to", PARKED, "--selector", LASTING);
    List<String> retry = List.of("dlq", "retry", "DIR", source(), "--all");
    return switch (this) {
      case DEAD_LETTER -> new CompletableFuture<>();
      case PARK -> call(active, () -> letters.levee(active, park, "--online", "--yes"));
      case PARK_DISPATCHED ->
          call(active, () -> letters.levee(active, park, "--online", "--yes", "--dispatched"));
      case RETRY, RETRY_PARKED ->
          call(active, () -> letters.levee(active, retry, "--online", "--yes"));
      case JMX_PARK -> call(active, () -> source.moveMatchingMessagesTo(LASTING, PARKED));
      case JMX_RETRY -> call(active, source::retryMessages);
    };
  }

  private static Future<Boolean> call(TestBroker broker, Callable<?> operation) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          try {
            operation.call();
            return true;
          } catch (Exception e) {
            if (broker.isStarted()) { // waits for a kill in progress
              throw e;
            }
            return false;
          }
        });
    new Thread(task, "operator").start();
    return task;
  }

  /** The connection ends with the broker's process, which the round kills, so it has no pings. */
  @SuppressWarnings("BanJNDI") // the address is that of the campaign's own broker
  private static MBeanServerConnection connect(TestBroker broker)
      throws IOException, AttachNotSupportedException {
    VirtualMachine jvm = VirtualMachine.attach(Long.toString(broker.handle().pid()));
    try {
      return JMXConnectorFactory.connect(
              new JMXServiceURL(jvm.startLocalManagementAgent()),
              Map.of("jmx.remote.x.client.connection.check.period", 0L))
          .getMBeanServerConnection();
    } finally {
      jvm.detach();
    }
  }

  private static QueueViewMBean queue(MBeanServerConnection jmx, String name) throws JMException {
    String broker = "org.apache.activemq:type=Broker,brokerName=levee";
    return JMX.newMBeanProxy(
        jmx, BrokerMBeanSupport.createDestinationName(broker, "Queue", name), QueueViewMBean.class);
  }
}
