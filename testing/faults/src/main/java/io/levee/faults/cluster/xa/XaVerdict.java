package io.levee.faults.cluster.xa;

import io.levee.faults.cluster.xa.Attempt.Outcome;
import io.levee.faults.xa.Body;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Compares both resources after recovery with the outcomes that one client saw.
 *
 * @param work what the client's transactions did
 * @param offered the orders that were in its queue at first
 * @param attempts its transactions
 * @param rows its rows in the database
 * @param orders the orders that are still in its queue
 * @param bookings the bookings in its other queue
 */
record XaVerdict(
    Work work,
    List<Long> offered,
    List<Attempt> attempts,
    List<Body> rows,
    List<Long> orders,
    List<Body> bookings) {

  private static final Comparator<Body> BY_ATTEMPT =
      Comparator.comparingLong(Body::order).thenComparingInt(Body::bytes);

  /** Returns what is wrong; nothing if every transaction was atomic and ended as reported. */
  List<String> faults() {
    List<String> faults = new ArrayList<>();
    if (attempts.stream().anyMatch(a -> a.usesDatabase() && a.outcome() == Outcome.UNKNOWN)) {
      faults.add("a two-phase commit had a heuristic outcome: " + attempts);
    }
    // A one-phase commit whose reply is lost may have either outcome.
    if (!isExplainedBy(committed(false)) && !isExplainedBy(committed(true))) {
      faults.add("the resources do not match the outcomes: " + this);
    }
    return faults;
  }

  private List<Attempt> committed(boolean withUnknown) {
    return attempts.stream()
        .filter(
            attempt ->
                attempt.outcome() == Outcome.COMMITTED
                    || (withUnknown && attempt.outcome() == Outcome.UNKNOWN))
        .toList();
  }

  private boolean isExplainedBy(List<Attempt> committed) {
    List<Body> effects = committed.stream().map(Attempt::booking).toList();
    List<Body> inserted =
        committed.stream().filter(Attempt::usesDatabase).map(Attempt::booking).toList();
    List<Long> accounted = new ArrayList<>(orders);
    if (work.receives()) {
      effects.forEach(booking -> accounted.add(booking.order()));
    }
    return same(rows, inserted)
        && same(bookings, work.sends() ? effects : List.of())
        && accounted.stream().sorted().toList().equals(offered);
  }

  private static boolean same(List<Body> found, List<Body> expected) {
    return found.stream()
        .sorted(BY_ATTEMPT)
        .toList()
        .equals(expected.stream().sorted(BY_ATTEMPT).toList());
  }
}
