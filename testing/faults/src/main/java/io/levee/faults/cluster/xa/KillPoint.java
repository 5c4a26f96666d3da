package io.levee.faults.cluster.xa;

import static io.levee.faults.cluster.xa.Moment.Timing.AFTER;
import static io.levee.faults.cluster.xa.Moment.Timing.UNANSWERED;

import io.levee.faults.cluster.xa.Moment.Call;
import io.levee.faults.cluster.xa.Moment.Timing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The step at which a client loses its leader.
 *
 * @param ending how the application ends its transaction
 * @param moment when the leader dies
 * @param recoveryClient how the connection of Narayana's recovery handles a failure
 */
record KillPoint(Ending ending, Moment moment, Reconnect recoveryClient) {

  enum Ending {
    COMMIT,
    /** The broker is the only resource. */
    ONE_PHASE_COMMIT,
    /** The application rolls back before anything is prepared. */
    ROLLBACK,
    /** A third resource votes no after the others have prepared. */
    VETO,
    /** As {@link #COMMIT}, but the client disconnects before the second phase. */
    RECOVERED_COMMIT,
    /** As {@link #VETO}, but the client disconnects before the rollback. */
    RECOVERED_ROLLBACK;

    /** Whether recovery completes the broker's branch, and the leader dies during recovery. */
    boolean inRecovery() {
      return this == RECOVERED_COMMIT || this == RECOVERED_ROLLBACK;
    }
  }

  /**
   * All points, grouped by the kill that covers them. Clients can wait at different steps for one
   * kill, but recovery has a single thread.
   */
  static List<List<KillPoint>> byKill() {
    Map<Object, List<KillPoint>> kills = new LinkedHashMap<>();
    for (KillPoint point : all()) {
      Object kill = point.ending().inRecovery() ? point : point.ending();
      kills.computeIfAbsent(kill, first -> new ArrayList<>()).add(point);
    }
    return List.copyOf(kills.values());
  }

  private static List<KillPoint> all() {
    List<KillPoint> points = new ArrayList<>();
    Timing[] each = Timing.values();
    add(points, Ending.COMMIT, Call.FIRST_OPERATION, AFTER);
    add(points, Ending.COMMIT, Call.WORK, AFTER);
    add(points, Ending.COMMIT, Call.END, each);
    add(points, Ending.COMMIT, Call.PREPARE, each);
    add(points, Ending.COMMIT, Call.DECISION, AFTER);
    add(points, Ending.COMMIT, Call.COMMIT, each);
    add(points, Ending.ROLLBACK, Call.ROLLBACK, each);
    add(points, Ending.VETO, Call.PREPARE, AFTER);
    add(points, Ending.VETO, Call.ROLLBACK, each);
    add(points, Ending.ONE_PHASE_COMMIT, Call.END, AFTER);
    add(points, Ending.ONE_PHASE_COMMIT, Call.ONE_PHASE_COMMIT, each);
    add(points, Ending.RECOVERED_COMMIT, Call.RECOVER, UNANSWERED, AFTER);
    add(points, Ending.RECOVERED_COMMIT, Call.COMMIT, each);
    add(points, Ending.RECOVERED_ROLLBACK, Call.ROLLBACK, each);
    return List.copyOf(points);
  }

  private static void add(List<KillPoint> points, Ending ending, Call call, Timing... timings) {
    for (Timing timing : timings) {
      Moment moment = new Moment(call, timing);
      points.add(new KillPoint(ending, moment, Reconnect.FAILOVER));
      if (ending.inRecovery()) {
        points.add(new KillPoint(ending, moment, Reconnect.NEW_CONNECTION));
      }
    }
  }

  @Override
  public String toString() {
    String step =
        moment.timing() == AFTER ? "after " + moment.call() : moment.call() + " " + moment.timing();
    String client = ending.inRecovery() ? " (" + recoveryClient + ")" : "";
    return (ending + client + ": " + step).toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
