package io.levee.faults.clients.stack;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.model.Phase;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The handler of one lane, which is the same on all stacks, and its planned jobs. Thread-safe. */
public final class Application {

  /**
   * How long a job takes, whether it sends its result before its work, and if its first run fails.
   */
  public record Plan(
      int millisBeforeHold, int millisAfterHold, boolean sendsFirst, boolean failsOnce) {
    static final Plan INSTANT = new Plan(0, 0, false, false);
  }

  private static final int HOLD_POLL_MILLIS = 50;

  /** Shared, so that a lane that is opened again repeats no result. */
  private static final AtomicInteger RUNS = new AtomicInteger();

  private final Lane lane;
  private final History history;
  private final Supplier<Phase> phase;
  private final Map<Payload, Plan> plans = new ConcurrentHashMap<>();
  private final Set<Payload> failed = ConcurrentHashMap.newKeySet();
  private final Set<Payload> unhandled = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Payload> reports = new LinkedBlockingQueue<>();

  public Application(Lane lane, History history, Supplier<Phase> phase) {
    this.lane = lane;
    this.history = history;
    this.phase = phase;
  }

  /** An order without a plan takes no time. */
  public void plan(Payload order, Plan plan) {
    plans.put(order, plan);
    unhandled.add(order);
  }

  /** Frees the place of an order whose send has failed. It may still arrive. */
  public void doNotAwait(Payload order) {
    unhandled.remove(order);
  }

  public void forgetPlans() {
    plans.clear();
    failed.clear();
    unhandled.clear();
  }

  /** Returns the number of planned orders that no handler has finished yet. */
  public int backlog() {
    return unhandled.size();
  }

  /** Returns the next error report to send, or null after {@code millis}. */
  public Payload nextReport(long millis) throws InterruptedException {
    return reports.poll(millis, TimeUnit.MILLISECONDS);
  }

  public Lane lane() {
    return lane;
  }

  /** Processes an order and sends its result. If this throws, the order must be redelivered. */
  void handle(String text, Sender results) {
    Payload order = Payload.parse(text);
    try {
      if (!run(order, order.result(RUNS.incrementAndGet()), results)) {
        reports.add(order.as(Payload.Kind.REPORT));
        throw new IllegalStateException("The first run of " + order + " fails on purpose");
      }
    } catch (Exception e) {
      throw unchecked(order, e);
    }
  }

  /** As {@link #handle}, with a write to a second resource in this thread's XA transaction. */
  void handleInXa(String text, TransactionManager manager, Sender results) {
    Payload order = Payload.parse(text);
    Payload result = order.result(RUNS.incrementAndGet());
    try {
      if (!run(order, result, results)) {
        manager.getTransaction().registerSynchronization(reportAfterRollback(order));
        throw new IllegalStateException("The first run of " + order + " fails on purpose");
      }
      book(result, manager.getTransaction());
    } catch (Exception e) {
      throw unchecked(order, e);
    }
  }

  /**
   * Returns false if the job is to fail. The stack commits after the handler has returned, so only
   * its effects tell the outcome.
   */
  private boolean run(Payload order, Payload result, Sender results) throws Exception {
    begin(result);
    history.write(lane.toString(), result.toString(), Event.RECEIVE, List.of(order.item()));
    Plan plan = plans.getOrDefault(order, Plan.INSTANT);
    boolean fails = plan.failsOnce() && failed.add(order);
    if (plan.sendsFirst()) {
      try {
        results.send(result);
      } catch (Exception e) {
        mark(Mark.HANDLED, result, "its send failed");
        throw e;
      }
    }
    Thread.sleep(plan.millisBeforeHold());
    // A failing job does not wait, so that some events meet a pending redelivery.
    while (lane.slow() && !fails && phase.get().hold()) {
      Thread.sleep(HOLD_POLL_MILLIS);
    }
    Thread.sleep(plan.millisAfterHold());
    if (fails) {
      return false;
    }
    mark(Mark.HANDLED, result, "");
    unhandled.remove(order);
    if (!plan.sendsFirst()) {
      results.send(result);
    }
    return true;
  }

  private Synchronization reportAfterRollback(Payload order) {
    return new Synchronization() {
      @Override
      public void beforeCompletion() {}

      @Override
      public void afterCompletion(int status) {
        reports.add(order.as(Payload.Kind.REPORT));
      }
    };
  }

  private static RuntimeException unchecked(Payload order, Exception e) {
    return e instanceof RuntimeException runtime
        ? runtime
        : new IllegalStateException("Cannot handle " + order, e);
  }

  /** Records {@code payload} in the second resource, as part of {@code transaction}. */
  void book(Payload payload, Transaction transaction) throws RollbackException, SystemException {
    Runnable commit =
        () -> {
          if (payload.kind() == Payload.Kind.RESULT) {
            end(payload, Event.COMMITTED, "");
          }
          history.consumed(lane.toString(), List.of(payload.row()));
          mark(Mark.BOOKED, payload, "");
        };
    if (!transaction.enlistResource(new LedgerBranch(commit))) {
      throw new SystemException("Cannot enlist the second resource for " + payload);
    }
  }

  /** Records that a stack without a failover of its own has lost a connection. */
  void disconnected(Throwable cause) {
    mark(Mark.DISCONNECTED, phase.get().trial(), History.describe(cause));
  }

  /** Records an error that the stack recovers from. The oracle sees only its effects. */
  public void failed(Throwable error) {
    history.note(lane + ": " + History.describe(error));
  }

  /** Records that a transaction is about to send {@code payload}. */
  public void begin(Payload payload) {
    history.write(lane.toString(), payload.toString(), Event.SEND, payload.effects());
  }

  public void end(Payload payload, Event outcome, String detail) {
    history.write(lane.toString(), payload.toString(), outcome, detail);
  }

  public void mark(Mark mark, Object subject, String detail) {
    mark.write(history, lane, subject, detail);
  }
}
