package io.levee.faults.cluster.xa;

import static io.levee.faults.cluster.xa.Attempt.Outcome.COMMITTED;
import static io.levee.faults.cluster.xa.Attempt.Outcome.ROLLED_BACK;
import static io.levee.faults.cluster.xa.Attempt.Outcome.UNKNOWN;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.xa.Body;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The verdict on one transaction that receives order 1, sends a booking and inserts a row. */
class XaVerdictTest {

  private static final Body BOOKING = new Body(1, 16);

  private static boolean passes(Attempt attempt, int rows, int orders, int bookings) {
    return new XaVerdict(
            Work.RECEIVE_AND_SEND,
            List.of(1L),
            List.of(attempt),
            nCopies(rows, BOOKING),
            nCopies(orders, 1L),
            nCopies(bookings, BOOKING))
        .faults()
        .isEmpty();
  }

  /** Returns the accepted states as digits: rows, orders left, bookings. */
  private static List<String> accepted(boolean usesDatabase, Attempt.Outcome outcome) {
    Attempt attempt = new Attempt("id", BOOKING, usesDatabase, outcome);
    List<String> states = new ArrayList<>();
    for (int rows = 0; rows <= 2; rows++) {
      for (int orders = 0; orders <= 2; orders++) {
        for (int bookings = 0; bookings <= 2; bookings++) {
          if (passes(attempt, rows, orders, bookings)) {
            states.add("" + rows + orders + bookings);
          }
        }
      }
    }
    return states;
  }

  @Test
  void aCommitNeedsEveryEffectOnce() {
    assertThat(accepted(true, COMMITTED)).containsExactly("101");
  }

  @Test
  void aRollbackAllowsNoEffect() {
    assertThat(accepted(true, ROLLED_BACK)).containsExactly("010");
  }

  @Test
  void anUnknownOnePhaseCommitMustBeAtomic() {
    assertThat(accepted(false, UNKNOWN)).containsExactly("001", "010");
  }

  @Test
  void anUnknownTwoPhaseCommitAlwaysFails() {
    assertThat(accepted(true, UNKNOWN)).isEmpty();
  }
}
