package io.levee.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.load.Comparison.Fault;
import io.levee.load.Comparison.Finding;
import io.levee.load.Ledger.Receipt;
import io.levee.load.Scenario.Destination;
import io.levee.load.Scenario.Message;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ComparisonTest {

  @Test
  void detectsLoss() {
    assertDetects(Fault.LOST, outcome -> outcome.lost = 1);
  }

  @Test
  void detectsDuplicate() {
    assertDetects(Fault.DUPLICATED, outcome -> outcome.duplicated = 1);
  }

  @Test
  void detectsStall() {
    assertDetects(Fault.INCOMPLETE, outcome -> outcome.completed = false);
  }

  @Test
  void detectsWrongCount() {
    assertDetects(Fault.COUNT, outcome -> outcome.miscounted = true);
  }

  @Test
  void detectsDeadBroker() {
    assertDetects(Fault.DIED, outcome -> outcome.brokerDied = true);
  }

  @Test
  void detectsWorseOrder() {
    assertDetects(Fault.ORDER, receives(message(1, 4, 0), message(0, 4, 0)));
    assertDetects(Fault.ORDER, receives(message(0, 1, 0), message(1, 9, 0)));
    assertDetects(Fault.ORDER, outcome -> outcome.groupInversions = 1);
    assertThat(faults(receives(), receives(message(1, 9, 1), message(0, 1, 1)))).isEmpty();
  }

  @Test
  void skipsOrderThatDependsOnTiming() {
    assertThat(
            faults(
                outcome -> outcome.producerInversions = Outcome.NOT_COMPARED,
                outcome -> outcome.producerInversions = 5))
        .isEmpty();
  }

  @Test
  void onlyAKillExcusesASecondDelivery() {
    Ledger ledger = new Ledger();
    for (int id = 0; id < 2; id++) {
      ledger.sending(id);
      ledger.confirmed(id);
      assertThat(ledger.received(id, /* transacted= */ id == 0)).isEqualTo(Receipt.OWED);
    }
    ledger.restarted(/* killed= */ true, new BitSet());

    assertThat(ledger.received(0, true)).isEqualTo(Receipt.SURPLUS);
    assertThat(ledger.received(1, true)).isEqualTo(Receipt.OPTIONAL);
    assertThat(ledger.received(1, true)).isEqualTo(Receipt.SURPLUS);
  }

  /** Also asserts that the flaw is no fault if the reference has it. */
  private static void assertDetects(Fault fault, Consumer<Outcome> flaw) {
    assertThat(faults(receives(), flaw)).containsExactly(fault);
    assertThat(faults(flaw, flaw)).isEmpty();
    assertThat(faults(flaw, receives())).isEmpty();
  }

  private static List<Fault> faults(Consumer<Outcome> reference, Consumer<Outcome> candidate) {
    return new Comparison(run(reference), run(candidate))
        .findings().stream().map(Finding::fault).toList();
  }

  @Test
  void afterARetryAndARestartOnlyPrioritiesAreCompared() {
    Ledger ledger = new Ledger();
    ledger.consumed = ledger.shuffled = ledger.retried = true;
    ledger.restarted(false, new BitSet());
    Order order = new Order(new Destination("prioritized.queue"), ledger, true, false);
    Stream.of(message(2, 4, 1), message(1, 4, 1), message(3, 9, 1)).forEach(order::add);
    Outcome outcome = new Outcome();

    order.report(Stream.empty(), outcome);

    assertThat(outcome.producerInversions).isEqualTo(Outcome.NOT_COMPARED);
    assertThat(outcome.groupInversions).isEqualTo(Outcome.NOT_COMPARED);
    assertThat(outcome.priorityInversions).isEqualTo(2);
  }

  private static Map<Integer, List<Outcome>> run(Consumer<Outcome> flaw) {
    Outcome outcome = new Outcome();
    outcome.completed = true;
    receives().accept(outcome);
    flaw.accept(outcome);
    return Map.of(0, List.of(outcome));
  }

  private static Consumer<Outcome> receives(Message... messages) {
    return outcome -> {
      Order order = new Order(new Destination("prioritized.queue"), new Ledger(), true, false);
      Stream.of(messages).forEach(order::add);
      order.report(Stream.empty(), outcome);
    };
  }

  private static Message message(int id, int priority, int group) {
    return new Message(id, 0, 100, true, priority, group, 0);
  }
}
