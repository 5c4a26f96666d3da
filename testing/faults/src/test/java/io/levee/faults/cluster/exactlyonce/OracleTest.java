package io.levee.faults.cluster.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.exactlyonce.FinalState.DeadLetter;
import io.levee.faults.cluster.exactlyonce.Finding.Kind;
import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.journal.Attempt;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each test describes what happened to one confirmed order. */
class OracleTest {

  private static final long ORDER = 1;

  private final List<Attempt> attempts = new ArrayList<>();
  private final List<Booking> rows = new ArrayList<>();
  private final List<Booking> invoices = new ArrayList<>();
  private final List<Long> unconsumed = new ArrayList<>();
  private final List<DeadLetter> deadLetters = new ArrayList<>();

  @Test
  void aCommitAfterARollbackIsGood() {
    attempt(Event.ROLLED_BACK);
    book(attempt(Event.COMMITTED));
    assertThat(findings()).isEmpty();
  }

  @Test
  void aTransactionWithoutAnOutcomeMayCommitOrNot() {
    attempt(null);
    book(attempt(null));
    assertThat(findings()).isEmpty();
  }

  @Test
  void anOrderWithoutATraceIsLost() {
    assertThat(findings()).containsExactly(Kind.LOST);
  }

  @Test
  void twoCommitsAreADuplicate() {
    book(attempt(Event.COMMITTED));
    book(attempt(Event.COMMITTED));
    assertThat(findings()).containsExactly(Kind.DUPLICATED);
  }

  @Test
  void anInvoiceThatIsStoredTwiceIsADuplicate() {
    Booking booking = attempt(Event.COMMITTED);
    book(booking);
    invoices.add(booking);
    assertThat(findings()).containsExactly(Kind.DUPLICATED);
  }

  @Test
  void aRowWithoutItsInvoiceIsFound() {
    rows.add(attempt(null));
    assertThat(findings()).containsExactly(Kind.LOST, Kind.WRONG_OUTCOME);
  }

  @Test
  void outcomesThatContradictTheEffectsAreFound() {
    book(attempt(Event.ROLLED_BACK));
    attempt(Event.COMMITTED);
    assertThat(findings()).containsExactly(Kind.WRONG_OUTCOME, Kind.WRONG_OUTCOME);
  }

  @Test
  void aBookedOrderMustNotBeInAnyQueue() {
    book(attempt(Event.COMMITTED));
    unconsumed.add(ORDER);
    deadLetters.add(new DeadLetter(ORDER, "duplicate"));
    assertThat(findings()).containsExactly(Kind.UNCONSUMED, Kind.DEAD_LETTERED);
  }

  @Test
  void aBranchInDoubtOrAStuckClientFailsTheRun() {
    Counts counts = Counts.of(0, 0, attempts, 0);
    Result result = new Result(counts, 0, List.of(), Set.of("in the broker: t"), List.of("stuck"));
    assertThat(result.violations()).containsExactly("stuck", "in doubt in the broker: t");
  }

  private Booking attempt(Event outcome) {
    String transaction = "t" + attempts.size();
    attempts.add(new Attempt(transaction, "session", ORDER, false, Optional.ofNullable(outcome)));
    return new Booking(ORDER, transaction);
  }

  private void book(Booking booking) {
    rows.add(booking);
    invoices.add(booking);
  }

  private List<Kind> findings() {
    FinalState state = new FinalState(ORDER, unconsumed, rows, invoices, deadLetters, Set.of());
    return Oracle.check(state, attempts).stream().map(Finding::kind).toList();
  }
}
