package io.levee.faults.clients.oracle;

import io.levee.faults.clients.oracle.Finding.Kind;
import java.util.List;

/** Decides which of Levee's findings count, given those of the control. */
public final class Verdict {

  private Verdict() {}

  /**
   * Returns every safety finding, and each progress finding that the control does not share. Thread
   * timing differs between runs, so it compares the numbers of bad rounds in a cell, not seeds.
   */
  public static List<Finding> against(Outcome levee, Outcome control) {
    return levee.findings().stream()
        .filter(
            finding ->
                finding.kind().isSafety()
                    || badRounds(levee, finding) > badRounds(control, finding))
        .toList();
  }

  /** Counts the rounds of a cell in which a store has such a finding, or one that excuses it. */
  public static long badRounds(Outcome outcome, Finding like) {
    return outcome.findings().stream()
        .filter(finding -> finding.client().equals(like.client()))
        .filter(finding -> finding.round().event() == like.round().event())
        .filter(finding -> isAsBad(finding, like))
        .map(Finding::round)
        .distinct()
        .count();
  }

  private static boolean isAsBad(Finding finding, Finding like) {
    boolean stalled = finding.kind() == Kind.INCOMPLETE || finding.kind() == Kind.STAYS_DISPATCHED;
    return switch (like.kind()) {
      // A control that dead-letters some messages but keeps working excuses no stall.
      case INCOMPLETE, STAYS_DISPATCHED -> stalled;
      case DEAD_LETTERED, LATE -> stalled || finding.kind() == like.kind();
      default -> finding.kind() == like.kind() && finding.subject().equals(like.subject());
    };
  }
}
