package io.levee.faults.cluster.exactlyonce;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.levee.faults.cluster.exactlyonce.FinalState.DeadLetter;
import io.levee.faults.cluster.exactlyonce.Finding.Kind;
import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.journal.Attempt;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the final state with the confirmed orders, and with what the workers were told. */
final class Oracle {

  private Oracle() {}

  /** Returns the findings by order. */
  static List<Finding> check(FinalState state, List<Attempt> attempts) {
    List<Finding> findings = new ArrayList<>();
    Set<Long> queued = new HashSet<>(state.unconsumed());
    for (long order : state.unconsumed()) {
      findings.add(new Finding(Kind.UNCONSUMED, order, "still in its queue"));
    }
    for (DeadLetter letter : state.deadLetters()) {
      queued.add(letter.order());
      findings.add(new Finding(Kind.DEAD_LETTERED, letter.order(), letter.cause()));
    }
    findings.addAll(checkOrders(state, queued));
    findings.addAll(checkOutcomes(state, attempts));
    findings.sort(Comparator.comparingLong(Finding::order));
    return findings;
  }

  private static List<Finding> checkOrders(FinalState state, Set<Long> queued) {
    Map<Long, List<String>> rowsByOrder = transactionsByOrder(state.rows());
    Map<Long, List<String>> invoicesByOrder = transactionsByOrder(state.invoices());
    List<Finding> findings = new ArrayList<>();
    for (long order = 1; order <= state.confirmed(); order++) {
      List<String> rows = rowsByOrder.getOrDefault(order, List.of());
      List<String> invoices = invoicesByOrder.getOrDefault(order, List.of());
      String detail = "rows by " + rows + ", invoices by " + invoices;
      if (rows.size() > 1 || invoices.size() > 1) {
        findings.add(new Finding(Kind.DUPLICATED, order, detail));
      }
      if ((rows.isEmpty() || invoices.isEmpty()) && !queued.contains(order)) {
        findings.add(new Finding(Kind.LOST, order, detail));
      }
    }
    return findings;
  }

  private static Map<Long, List<String>> transactionsByOrder(List<Booking> bookings) {
    return bookings.stream()
        .collect(groupingBy(Booking::order, mapping(Booking::transaction, toList())));
  }

  private static List<Finding> checkOutcomes(FinalState state, List<Attempt> attempts) {
    Set<Booking> rows = new HashSet<>(state.rows());
    Set<Booking> invoices = new HashSet<>(state.invoices());
    List<Finding> findings = new ArrayList<>();
    for (Attempt attempt : attempts) {
      Booking booking = new Booking(attempt.order(), attempt.transaction());
      boolean row = rows.contains(booking);
      boolean invoice = invoices.contains(booking);
      if (row != invoice || attempt.endedAs(row ? Event.ROLLED_BACK : Event.COMMITTED)) {
        String detail =
            "%s has outcome=%s timed-out=%s row=%s invoice=%s"
                .formatted(
                    attempt.transaction(),
                    attempt.outcome().map(Event::name).orElse("none"),
                    attempt.timedOut(),
                    row,
                    invoice);
        findings.add(new Finding(Kind.WRONG_OUTCOME, attempt.order(), detail));
      }
    }
    return findings;
  }
}
