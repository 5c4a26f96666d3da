package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.stack.Application;
import io.levee.faults.clients.stack.Sender;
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

/** The handler of one lane, and what its {@link Traffic} has planned for it. Thread-safe. */
final class Jobs implements Application {

  /**
   * How long a job takes, whether it sends its result before its work, and if its first run fails.
   */
  record Plan(int millisBeforeHold, int millisAfterHold, boolean sendsFirst, boolean failsOnce) {
    static final Plan INSTANT = new Plan(0, 0, false, false);
  }

  /** The first run of a job fails on purpose. */
  private static final class PlannedFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PlannedFailure(Payload order) {
      super(order.toString(), null, false, false);
    }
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

  Jobs(Lane lane, History history, Supplier<Phase> phase) {
    this.lane = lane;
    this.history = history;
    this.phase = phase;
  }

  /** An order without a plan takes no time. */
  void plan(Payload order, Plan plan) {
    plans.put(order, plan);
    unhandled.add(order);
  }

  /** Frees the place of an order whose send has failed. It may still arrive. */
  void doNotAwait(Payload order) {
    unhandled.remove(order);
  }

  void forgetPlans() {
    plans.clear();
    failed.clear();
    unhandled.clear();
  }

  /** Returns the number of planned orders that no handler has finished yet. */
  int backlog() {
    return unhandled.size();
  }

  /** Returns the next error report to send, or null after {@code millis}. */
  Payload nextReport(long millis) throws InterruptedException {
    return reports.poll(millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public Lane lane() {
    return lane;
  }

  @Override
  public void handle(String text, Sender results) {
    Payload order = Payload.parse(text);
    try {
      if (!run(order, order.result(RUNS.incrementAndGet()), results)) {
        reports.add(order.as(Payload.Kind.REPORT));
        throw new PlannedFailure(order);
      }
    } catch (Exception e) {
      throw unchecked(order, e);
    }
  }

  @Override
  public void handleInXa(String text, TransactionManager manager, Sender results) {
    Payload order = Payload.parse(text);
    Payload result = order.result(RUNS.incrementAndGet());
    try {
      if (!run(order, result, results)) {
        manager.getTransaction().registerSynchronization(reportAfterRollback(order));
        throw new PlannedFailure(order);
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

  @Override
  public void book(Payload payload, Transaction transaction)
      throws RollbackException, SystemException {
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

  @Override
  public void disconnected(Throwable cause) {
    mark(Mark.DISCONNECTED, phase.get().trial(), History.describe(cause));
  }

  @Override
  public void failed(Throwable error) {
    history.note(lane + ": " + History.describe(error));
  }

  /** Records that a transaction is about to send {@code payload}. */
  void begin(Payload payload) {
    history.write(lane.toString(), payload.toString(), Event.SEND, payload.effects());
  }

  void end(Payload payload, Event outcome, String detail) {
    history.write(lane.toString(), payload.toString(), outcome, detail);
  }

  void mark(Mark mark, Object subject, String detail) {
    mark.write(history, lane, subject, detail);
  }
}
