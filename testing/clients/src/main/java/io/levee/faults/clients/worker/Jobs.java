package io.levee.faults.clients.worker;

import io.levee.faults.clients.model.Item;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.stack.Application;
import io.levee.faults.clients.stack.Sender;
import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import io.levee.faults.cluster.exactlyonce.journal.Journal;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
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

    PlannedFailure(Item order) {
      super(order.toString(), null, false, false);
    }
  }

  private static final int HOLD_POLL_MILLIS = 50;

  private final Lane lane;
  private final Journal journal;
  private final Supplier<Phase> phase;
  private final Map<Item, Plan> plans = new ConcurrentHashMap<>();
  private final Set<Item> failed = ConcurrentHashMap.newKeySet();
  private final Set<Item> unhandled = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Item> reports = new LinkedBlockingQueue<>();

  Jobs(Lane lane, Journal journal, Supplier<Phase> phase) {
    this.lane = lane;
    this.journal = journal;
    this.phase = phase;
  }

  /** An order without a plan takes no time. */
  void plan(Item order, Plan plan) {
    plans.put(order, plan);
    unhandled.add(order);
  }

  /** Frees the place of an order whose send has failed. It may still arrive. */
  void doNotAwait(Item order) {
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
  Item nextReport(long millis) throws InterruptedException {
    return reports.poll(millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public Lane lane() {
    return lane;
  }

  @Override
  public void handle(String text, Sender results) {
    Item order = Item.parse(text);
    try {
      if (!run(order, results)) {
        reports.add(order.as(Item.Kind.REPORT));
        throw new PlannedFailure(order);
      }
    } catch (Exception e) {
      throw unchecked(order, e);
    }
  }

  @Override
  public void handleInXa(String text, TransactionManager manager, Sender results) {
    Item order = Item.parse(text);
    try {
      if (!run(order, results)) {
        manager.getTransaction().registerSynchronization(reportAfterRollback(order));
        throw new PlannedFailure(order);
      }
      book(order.as(Item.Kind.RESULT), manager.getTransaction());
    } catch (Exception e) {
      throw unchecked(order, e);
    }
  }

  /** Returns false if the job is to fail. */
  private boolean run(Item order, Sender results) throws Exception {
    record(order, Event.RECEIVED, "");
    Plan plan = plans.getOrDefault(order, Plan.INSTANT);
    boolean fails = plan.failsOnce() && failed.add(order);
    if (plan.sendsFirst()) {
      try {
        results.send(order.as(Item.Kind.RESULT));
      } catch (Exception e) {
        record(order, Event.HANDLED, "its send failed");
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
    record(order, Event.HANDLED, "");
    unhandled.remove(order);
    if (!plan.sendsFirst()) {
      results.send(order.as(Item.Kind.RESULT));
    }
    return true;
  }

  private Synchronization reportAfterRollback(Item order) {
    return new Synchronization() {
      @Override
      public void beforeCompletion() {}

      @Override
      public void afterCompletion(int status) {
        reports.add(order.as(Item.Kind.REPORT));
      }
    };
  }

  private static RuntimeException unchecked(Item order, Exception e) {
    return e instanceof RuntimeException runtime
        ? runtime
        : new IllegalStateException("Cannot handle " + order, e);
  }

  @Override
  public void book(Item item, Transaction transaction) throws RollbackException, SystemException {
    if (!transaction.enlistResource(new LedgerBranch(() -> record(item, Event.COMMITTED, "")))) {
      throw new SystemException("Cannot enlist the second resource for " + item);
    }
  }

  @Override
  public void disconnected(Throwable cause) {
    record(phase.get().round(), Event.DISCONNECTED, Journal.describe(cause));
  }

  @Override
  public void failed(Throwable error) {
    record(Entry.NO_TRANSACTION, Event.STEP, Journal.describe(error));
  }

  /** {@code subject} is an item or the number of a round. */
  void record(Object subject, Event event, String detail) {
    journal.write(lane.toString(), subject.toString(), event, detail);
  }
}
