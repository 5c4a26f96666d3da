package io.levee.faults.cluster.exactlyonce;

import static java.util.stream.Collectors.toSet;

import io.levee.faults.cluster.exactlyonce.FinalState.DeadLetter;
import io.levee.faults.cluster.exactlyonce.Finding.Kind;
import io.levee.faults.cluster.exactlyonce.database.Booking;
import io.levee.faults.cluster.exactlyonce.database.Bookings;
import io.levee.faults.cluster.exactlyonce.worker.ConsumerMain;
import io.levee.faults.xa.Decisions;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Judges the store, the database and the transaction log that a {@link ConsumerMain} has left. */
final class ConsumerAudit {

  private static final int PAGE = 1_000;

  private ConsumerAudit() {}

  /** The counts for the result line, and everything that fails the run. */
  record Verdict(String counts, List<String> violations) {}

  static Verdict run(Path directory, Bookings bookings) throws IOException, SQLException {
    return judge(read(directory, bookings), bookings.sharedCount());
  }

  static Verdict judge(FinalState state, long sharedCount) {
    List<Finding> findings = new ArrayList<>(Oracle.check(state, List.of()));
    Set<Long> planned =
        state.deadLetters().stream()
            .filter(letter -> letter.cause().contains(ConsumerMain.BAD_ORDER))
            .map(DeadLetter::order)
            .collect(toSet());
    findings.removeIf(
        each -> each.kind() == Kind.DEAD_LETTERED && ConsumerMain.isBad(each.order()));
    Set<Booking> invoices = new HashSet<>(state.invoices());
    for (Booking row : state.rows()) {
      if (!invoices.contains(row) || ConsumerMain.isBad(row.order())) {
        findings.add(
            new Finding(Kind.WRONG_OUTCOME, row.order(), "a failed attempt left its row: " + row));
      }
    }
    List<String> violations = new ArrayList<>();
    state.inDoubt().forEach(branch -> violations.add("in doubt " + branch));
    long sharing = state.rows().stream().filter(row -> ConsumerMain.sharesRow(row.order())).count();
    if (sharedCount != sharing) {
      violations.add(
          "the shared row counts %d updates, but %d of its orders are booked"
              .formatted(sharedCount, sharing));
    }
    findings.forEach(finding -> violations.add(finding.toString()));
    String counts =
        "%s shared-row=%d/%d dead-lettered-as-planned=%d with-unplanned-attempts=%d"
            .formatted(
                Result.verdict(state.confirmed(), findings, state.inDoubt()),
                sharedCount,
                sharing,
                planned.size(),
                state.rows().stream().filter(ConsumerMain::hadUnplannedAttempts).count());
    return new Verdict(counts, violations);
  }

  private static FinalState read(Path directory, Bookings bookings)
      throws IOException, SQLException {
    try (MessageStore store = ConsumerMain.openStore(directory)) {
      Set<String> inDoubt = new TreeSet<>();
      store.dtx().list(0, PAGE).items().forEach(each -> inDoubt.add("in the store: " + each.id()));
      bookings.inDoubt().forEach(name -> inDoubt.add("in the database: " + name));
      Decisions.in(ConsumerMain.transactionLog(directory))
          .forEach(name -> inDoubt.add("in the log: " + name));
      return new FinalState(
          ConsumerMain.sent(store),
          messages(store, ConsumerMain.ORDERS).stream().map(ConsumerAudit::order).toList(),
          bookings.rows(),
          messages(store, ConsumerMain.INVOICES).stream()
              .map(invoice -> new Booking(order(invoice), store.readBody(invoice).toUtf8()))
              .toList(),
          deadLetters(store),
          inDoubt);
    }
  }

  private static List<StoredMessage> messages(MessageStore store, Destination queue) {
    List<StoredMessage> all = new ArrayList<>();
    for (boolean more = true; more; ) {
      long after = all.isEmpty() ? 0 : all.get(all.size() - 1).position().sequence();
      var page = store.browse(queue, PageRequest.after(after, PAGE));
      all.addAll(page.items());
      more = page.more();
    }
    return all;
  }

  private static List<DeadLetter> deadLetters(MessageStore store) {
    List<DeadLetter> all = new ArrayList<>();
    long after = 0;
    for (boolean more = true; more; ) {
      var page = store.deadLetters().list(ConsumerMain.FAILED.name(), after, PAGE);
      for (var letter : page.items()) {
        all.add(new DeadLetter(order(letter.message()), letter.reason()));
        after = letter.message().position().sequence();
      }
      more = page.more();
    }
    return all;
  }

  private static long order(StoredMessage message) {
    return ConsumerMain.number(message.header());
  }
}
