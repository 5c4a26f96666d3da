package io.levee.shell;

import io.levee.shell.grammar.ShellBaseVisitor;
import io.levee.shell.grammar.ShellParser;
import io.levee.shell.grammar.ShellParser.GroupOptionContext;
import io.levee.store.topic.GroupOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The clauses of a group's declaration. Each may appear once. */
final class GroupClauses extends ShellBaseVisitor<GroupClauses> {

  private final Set<Class<?>> seen = new HashSet<>();
  private long ackDeadlineMillis;
  private int inFlight = 1;
  private int deliveries;
  private Optional<TableName> deadLetter = Optional.empty();
  private List<Long> backoffMillis = List.of();

  private GroupClauses() {}

  static GroupClauses of(List<GroupOptionContext> clauses) {
    GroupClauses all = new GroupClauses();
    for (GroupOptionContext clause : clauses) {
      Words.requireOnce(all.seen, clause);
      clause.accept(all);
    }
    if (all.ackDeadlineMillis == 0) {
      throw Refusal.WRONG_OPTION.because(
          "A group requires ACK DEADLINE, after which an unacknowledged message is redelivered.");
    }
    if (all.deadLetter.isPresent() && all.deliveries == 0) {
      throw Refusal.WRONG_OPTION.because(
          "DEAD LETTER TO requires DELIVERIES, the maximum number of delivery attempts.");
    }
    return all;
  }

  GroupOptions options(Session session) {
    return new GroupOptions(
        ackDeadlineMillis, inFlight, deliveries, deadLetter.map(session::nameOf), backoffMillis);
  }

  @Override
  public GroupClauses visitAckDeadline(ShellParser.AckDeadlineContext clause) {
    ackDeadlineMillis = Words.millis(clause.duration(), "ACK DEADLINE", 1);
    return this;
  }

  @Override
  public GroupClauses visitInFlight(ShellParser.InFlightContext clause) {
    inFlight = (int) Words.whole(clause.number(), "IN FLIGHT", 1, GroupOptions.MAX_IN_FLIGHT);
    return this;
  }

  @Override
  public GroupClauses visitDeliveries(ShellParser.DeliveriesContext clause) {
    deliveries = (int) Words.whole(clause.number(), "DELIVERIES", 1, Integer.MAX_VALUE);
    return this;
  }

  @Override
  public GroupClauses visitDeadLetter(ShellParser.DeadLetterContext clause) {
    deadLetter = Optional.of(Words.table(clause.table()));
    return this;
  }

  @Override
  public GroupClauses visitBackoff(ShellParser.BackoffContext clause) {
    backoffMillis =
        clause.duration().stream().map(each -> Words.millis(each, "BACKOFF", 0)).toList();
    return this;
  }
}
