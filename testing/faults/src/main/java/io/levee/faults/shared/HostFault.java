package io.levee.faults.shared;

import io.levee.faults.harness.Fault;
import io.levee.faults.harness.Round;
import java.util.SplittableRandom;

/**
 * What causes a takeover. A pause stops the owner and cuts off its host. A cut leaves the owner
 * running. The suffix is the step of the takeover at which the host returns.
 */
public enum HostFault implements Fault<SharedPair> {
  KILL,
  /** The file server restarts. */
  RESTART,
  PAUSE_BEFORE,
  PAUSE_EARLY,
  PAUSE_MIDDLE,
  PAUSE_LATE,
  PAUSE_AFTER,
  /**
   * An owner without work resumes after the takeover, and its files are still open. In the other
   * cases, a revoked file, a checkpoint or a roll mostly fails before the epoch is checked.
   */
  PAUSE_IDLE,
  CUT_BEFORE,
  CUT_EARLY,
  CUT_MIDDLE,
  CUT_LATE,
  CUT_AFTER;

  @Override
  public Heal inject(Round<? extends SharedPair> round) throws Exception {
    new Takeover(this, round).run();
    return Heal.NONE;
  }

  boolean pauses() {
    return name().startsWith("PAUSE");
  }

  /**
   * Returns after which of an opening's {@code changes} the new owner is held. The first and the
   * last few differ most from each other, so they are drawn more often.
   */
  int step(int changes, SplittableRandom random) {
    double share = random.nextDouble();
    double position =
        switch (this) {
          case PAUSE_EARLY, CUT_EARLY -> share * share;
          case PAUSE_MIDDLE, CUT_MIDDLE -> 1 + share;
          case PAUSE_LATE, CUT_LATE -> 3 - share * share;
          default -> throw new IllegalStateException(this + " does not hold an opening");
        };
    return Math.max(1, (int) Math.ceil(position * changes / 3));
  }
}
