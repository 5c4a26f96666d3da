package io.levee.faults.cluster.exactlyonce;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts the faults of {@code --consumer}, and judges how soon work resumed after each. */
final class ConsumerTally {

  private static final Duration RESUME_LIMIT = Duration.ofSeconds(10);

  /** Well below the two minutes between periodic scans, so that those cannot pass for recovery. */
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);

  private final boolean timed;
  private final Map<ConsumerFault, Integer> events = new EnumMap<>(ConsumerFault.class);
  private final List<String> late = new ArrayList<>();
  private int kills;
  private int withBranches;
  private int withDecisions;
  private int aimed;
  private int waitsForFirstUser;
  private Duration slowestResume = Duration.ZERO;
  private Duration slowestRecovery = Duration.ZERO;

  /** Unless {@code timed}, the times are only reported. */
  ConsumerTally(boolean timed) {
    this.timed = timed;
  }

  void injected(ConsumerRound round) {
    if (round.fault() != ConsumerFault.KILL) {
      events.merge(round.fault(), 1, Integer::sum);
    }
    aimed += round.aim().isPresent() ? 1 : 0;
  }

  void killed(boolean leftBranches, boolean leftDecisions) {
    kills++;
    withBranches += leftBranches ? 1 : 0;
    withDecisions += leftDecisions ? 1 : 0;
  }

  void waitedForFirstUser() {
    waitsForFirstUser++;
  }

  /** Both times count from the end of the fault. */
  void returned(String round, Duration resumed, Duration recovered) {
    slowestResume = resumed.compareTo(slowestResume) > 0 ? resumed : slowestResume;
    slowestRecovery = recovered.compareTo(slowestRecovery) > 0 ? recovered : slowestRecovery;
    if (timed && resumed.compareTo(RESUME_LIMIT) > 0) {
      late.add(tooLate(round, "jobs resumed", resumed, RESUME_LIMIT));
    } else if (timed && recovered.compareTo(RECOVERY_LIMIT) > 0) {
      late.add(tooLate(round, "the prepared branches ended", recovered, RECOVERY_LIMIT));
    }
  }

  private static String tooLate(String round, String what, Duration time, Duration limit) {
    return "%s: %s after %d ms; the limit is %d s"
        .formatted(round, what, time.toMillis(), limit.toSeconds());
  }

  /** Describes the rounds that broke a time limit. */
  List<String> violations() {
    return List.copyOf(late);
  }

  @Override
  public String toString() {
    StringBuilder line = new StringBuilder("database-events=");
    line.append(events.values().stream().mapToInt(Integer::intValue).sum());
    events.forEach((fault, count) -> line.append(" %s=%d".formatted(fault.label(), count)));
    return line
        + " aimed=%d waits-for-first-user=%d".formatted(aimed, waitsForFirstUser)
        + " kills=%d with-prepared-branches=%d with-logged-decisions=%d"
            .formatted(kills, withBranches, withDecisions)
        + " slowest-resume-ms=%d slowest-recovery-ms=%d late=%d"
            .formatted(slowestResume.toMillis(), slowestRecovery.toMillis(), late.size());
  }
}
