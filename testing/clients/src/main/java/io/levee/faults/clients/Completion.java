package io.levee.faults.clients;

import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.oracle.History;
import io.levee.faults.clients.oracle.Oracle;
import io.levee.faults.clients.oracle.Work;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Collects results until each lane has completed the work of a round, or has stalled. */
final class Completion {

  /** For a lane whose handlers still run, but without a result. It allows for six redeliveries. */
  private static final Duration FUTILE_LIMIT = Duration.ofSeconds(30);

  /** For a lane that keeps completing something, but too slowly. */
  private static final Duration TOTAL_LIMIT = Duration.ofMinutes(2);

  private static final Duration REOPEN_LIMIT = Duration.ofSeconds(6);
  private static final Duration BROWSE_INTERVAL = Duration.ofSeconds(1);
  private static final long POLL_MILLIS = 100;

  private final Deployment deployment;
  private final Collector collector;
  private final int round;
  private final long started = System.nanoTime();
  private final List<Lane> reopened = new ArrayList<>();

  Completion(Deployment deployment, Collector collector, int round) {
    this.deployment = deployment;
    this.collector = collector;
    this.round = round;
  }

  /** Waits briefly, and collects what has arrived. */
  void collect() throws JMSException, InterruptedException {
    Thread.sleep(POLL_MILLIS);
    collector.collect();
    deployment.refresh();
  }

  void collectFor(Duration time) throws JMSException, InterruptedException {
    long start = System.nanoTime();
    while (!hasPassed(time, start)) {
      collect();
    }
  }

  List<Lane> incomplete() {
    History history = deployment.history();
    return history.lanes().stream()
        .filter(lane -> !history.work(lane, round).isComplete())
        .toList();
  }

  /**
   * Waits for all lanes, and returns those that stalled. It reopens them, so that one failure does
   * not fail their later rounds too.
   */
  List<Lane> await() throws JMSException, IOException, InterruptedException {
    List<Watch> open =
        new ArrayList<>(deployment.history().lanes().stream().map(Watch::new).toList());
    while (!open.isEmpty()) {
      collect();
      for (Watch watch : List.copyOf(open)) {
        if (watch.isOver()) {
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
      work = deployment.history().work(lane, round);
    }

    boolean isOver() throws JMSException, IOException {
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
      return !collector.hasOrders(lane, round);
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
      return hasPassed(silent ? Oracle.RESUME_LIMIT : FUTILE_LIMIT, lastResult)
          || hasPassed(TOTAL_LIMIT, started);
    }

    private void giveUp() throws JMSException, IOException {
      if (reopened.isEmpty()) {
        deployment.workers().logThreads();
      }
      String dispatched = Long.toString(collector.dispatched(lane));
      deployment
          .journal()
          .write(lane.toString(), Integer.toString(round), Event.GAVE_UP, dispatched);
      deployment.workers().reopen(lane);
      reopened.add(lane);
      reopenedAt = System.nanoTime();
    }
  }
}
