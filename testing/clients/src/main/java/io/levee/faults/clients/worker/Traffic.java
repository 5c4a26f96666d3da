package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.model.Phase;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.stack.Application;
import io.levee.faults.clients.stack.Client;
import io.levee.faults.clients.stack.ConnectionLostException;
import io.levee.faults.clients.stack.Stacks;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import io.levee.faults.system.Child;
import jakarta.transaction.RollbackException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One lane's client, and a thread that sends its messages at the pace of the {@link Phase}. */
final class Traffic {

  private static final Logger log = LoggerFactory.getLogger(Traffic.class);

  private static final int SLOW_MILLIS = 2000;
  private static final int FAST_MILLIS = 10;
  private static final int STEADY_PAUSE_MILLIS = 1000;
  private static final int STEP_MILLIS = 30;
  private static final int BURST_ORDER_PAUSE_MILLIS = 60;
  private static final int BURST_NOTICE_PAUSE_MILLIS = 250;
  private static final int PAUSE_AFTER_FAILURE_MILLIS = 100;

  /** A client that the campaign has given up may never close. */
  private static final int CLOSE_MILLIS = 5_000;

  /** Shared, so that a lane that is opened again repeats no number. */
  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final Lane lane;
  private final Application jobs;
  private final Thread thread;
  private volatile Client client;
  private volatile boolean closing;
  private final Supplier<Phase> phase;
  private final long started = System.nanoTime();
  private SplittableRandom random;
  private int trial = -1;
  private boolean idle;
  private long lastOrder;
  private long lastNotice;
  private int notices;

  /** Returns at once. The client opens once {@code previous}, if any, is closed. */
  Traffic(Application jobs, Stacks stacks, Supplier<Phase> phase, Traffic previous) {
    this.lane = jobs.lane();
    this.jobs = jobs;
    this.phase = phase;
    thread = Child.start(lane + "-traffic", () -> run(stacks, previous));
  }

  private void run(Stacks stacks, Traffic previous) throws Exception {
    if (previous != null) {
      Child.start(lane + "-close", previous::close).join(CLOSE_MILLIS);
    }
    client = stacks.open(jobs);
    while (!closing) {
      step();
    }
  }

  void close() throws InterruptedException {
    closing = true;
    jobs.forgetPlans();
    thread.join(CLOSE_MILLIS / 2);
    try {
      if (client != null) {
        client.close();
      }
    } catch (Exception e) {
      jobs.failed(e);
    }
  }

  /** Waits briefly, and sends what is due. */
  private void step() throws InterruptedException {
    Payload report = jobs.nextReport(STEP_MILLIS);
    if (report != null) {
      send(report);
    }
    Phase now = phase.get();
    if (now.trial() != trial) {
      trial = now.trial();
      random = new SplittableRandom(now.seed() * 31 + lane.toString().hashCode());
      idle = false;
      jobs.forgetPlans();
    }
    if (now.load() != Phase.Load.FINISH) {
      sendLoad(now.load() == Phase.Load.BURST);
    } else if (!idle && send(next(Payload.Kind.ORDER))) {
      idle = true;
      jobs.mark(Mark.IDLE, trial, "");
    }
  }

  private void sendLoad(boolean busy) throws InterruptedException {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
    // Slow orders are spread over one handler's time, so that the sessions are out of step.
    int orderPause =
        lane.slow()
            ? SLOW_MILLIS / window()
            : busy ? BURST_ORDER_PAUSE_MILLIS : STEADY_PAUSE_MILLIS;
    if (jobs.backlog() < window() && millis - lastOrder >= orderPause) {
      lastOrder = millis;
      sendOrder();
    }
    if (millis - lastNotice >= (busy ? BURST_NOTICE_PAUSE_MILLIS : STEADY_PAUSE_MILLIS)) {
      lastNotice = millis;
      boolean scratch = ++notices % 3 == 0 && !lane.orders().topic();
      send(next(scratch ? Payload.Kind.SCRATCH : Payload.Kind.NOTICE));
    }
  }

  /** More orders than handlers, so that some wait in the client's prefetch buffer. */
  private int window() {
    int sessions = lane.stack().sessions();
    return lane.slow() ? sessions + (sessions + 1) / 2 : 2 * sessions + 2;
  }

  private void sendOrder() throws InterruptedException {
    Payload order = next(Payload.Kind.ORDER);
    int millis =
        lane.slow()
            ? random.nextInt(SLOW_MILLIS * 3 / 4, SLOW_MILLIS * 5 / 4)
            : random.nextInt(FAST_MILLIS);
    // A failure stops a session for its redelivery delay, which would leave a fast lane idle.
    boolean transacted = lane.stack().transactions() != Stack.Transactions.NONE;
    boolean fails = transacted && random.nextInt(lane.slow() ? 5 : 25) == 0;
    int before = random.nextInt(millis + 1);
    jobs.plan(
        order,
        new Application.Plan(before, millis - before, transacted && random.nextBoolean(), fails));
    if (!send(order)) {
      jobs.doNotAwait(order);
    }
  }

  private Payload next(Payload.Kind kind) {
    return new Payload(lane, trial, kind, NUMBERS.incrementAndGet(), 0);
  }

  /** Never repeats a failed send, which could double it. */
  private boolean send(Payload payload) throws InterruptedException {
    jobs.begin(payload);
    try {
      client.send(payload);
      jobs.end(payload, Event.COMMITTED, "");
      return true;
    } catch (ConnectionLostException e) {
      jobs.end(payload, Event.UNKNOWN, History.describe(e));
    } catch (RollbackException e) {
      jobs.end(payload, Event.ROLLED_BACK, History.describe(e));
    } catch (Exception e) {
      log.warn("Cannot send {}", payload, e);
      jobs.mark(Mark.REFUSED, payload, History.describe(e));
    }
    Thread.sleep(PAUSE_AFTER_FAILURE_MILLIS);
    return false;
  }
}
