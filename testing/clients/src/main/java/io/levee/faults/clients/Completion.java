package io.levee.faults.clients;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.oracle.Trials;
import io.levee.faults.clients.oracle.Work;
import io.levee.faults.clients.worker.Workers;
import io.levee.faults.harness.Run;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Collects results until each lane has completed the work of a trial, or has stalled. */
final class Completion {

  /** For a lane whose handlers still run, but without a result. It allows for six redeliveries. */
  private static final Duration FUTILE_LIMIT = Duration.ofSeconds(30);

  /** For a lane that keeps completing something, but too slowly. */
  private static final Duration TOTAL_LIMIT = Duration.ofMinutes(2);

  private static final Duration REOPEN_LIMIT = Duration.ofSeconds(6);
  private static final Duration BROWSE_INTERVAL = Duration.ofSeconds(1);
  private static final long POLL_MILLIS = 100;

  private final Run run;
  private final Trials trials;
  private final Workers workers;
  private final Collector collector;
  private final int trial;
  private final long started = System.nanoTime();
  private final List<Lane> reopened = new ArrayList<>();

  Completion(Run run, Trials trials, Workers workers, Collector collector) {
    this.run = run;
    this.trials = trials;
    this.workers = workers;
    this.collector = collector;
    trial = trials.current();
  }

  /** Waits briefly, and collects what has arrived. */
  void collect() throws JMSException, InterruptedException {
    Thread.sleep(POLL_MILLIS);
    collector.collect();
    run.requireAlive();
    trials.refresh();
  }

  void collectFor(Duration time) throws JMSException, InterruptedException {
    long start = System.nanoTime();
    while (!hasPassed(time, start)) {
      collect();
    }
  }

  List<Lane> incomplete() {
    return trials.lanes().stream().filter(lane -> !trials.work(lane, trial).isComplete()).toList();
  }

  /**
   * Waits for all lanes, and returns those that stalled. It reopens them, so that one failure does
   * not fail their later trials too.
   */
  List<Lane> await() throws IOException, JMSException, InterruptedException {
    List<Watch> open = new ArrayList<>(trials.lanes().stream().map(Watch::new).toList());
    while (!open.isEmpty()) {
      collect();
      int stalled = reopened.size();
      for (Watch watch : List.copyOf(open)) {
        // Giving up a lane can take seconds, in which the others may have had results.
        if (reopened.size() == stalled && watch.isOver()) {
          open.remove(watch);
        }
      }
    }
    return reopened;
  }

  private static boolean hasPassed(Duration time, long sinceNanos) {
    return System.nanoTime() - sinceNanos > time.toNanos();
  }

  private final class Watch {
    private final Lane lane;
    private final Work work;
    private int collected;
    private int handlerRuns;
    private long lastResult = System.nanoTime();
    private long lastHandlerRun = lastResult;
    private long lastBrowse = lastResult - BROWSE_INTERVAL.toNanos();
    private long reopenedAt;

    Watch(Lane lane) {
      this.lane = lane;
      work = trials.work(lane, trial);
    }

    boolean isOver() throws IOException, JMSException {
      if (isComplete()) {
        return true;
      }
      if (reopened.contains(lane)) {
        return hasPassed(REOPEN_LIMIT, reopenedAt);
      }
      if (hasStalled()) {
        giveUp();
      }
      return false;
    }

    /** An order that stays queued after its result has arrived is unfinished too. */
    private boolean isComplete() throws JMSException {
      if (!work.isComplete() || !hasPassed(BROWSE_INTERVAL, lastBrowse)) {
        return false;
      }
      lastBrowse = System.nanoTime();
      return !collector.hasOrders(lane, trial);
    }

    private boolean hasStalled() {
      if (work.collected() > collected) {
        collected = work.collected();
        lastResult = System.nanoTime();
      }
      if (work.handlerRuns() > handlerRuns) {
        handlerRuns = work.handlerRuns();
        lastHandlerRun = System.nanoTime();
      }
      boolean silent = hasPassed(Work.SILENCE, lastHandlerRun);
      return hasPassed(silent ? Trials.RESUME_LIMIT : FUTILE_LIMIT, lastResult)
          || hasPassed(TOTAL_LIMIT, started);
    }

    private void giveUp() throws IOException, JMSException {
      if (reopened.isEmpty()) {
        workers.logThreads();
      }
      Mark.GAVE_UP.write(run.history(), lane, trial, collector.dispatched(lane));
      workers.reopen(lane);
      reopened.add(lane);
      reopenedAt = System.nanoTime();
    }
  }
}
