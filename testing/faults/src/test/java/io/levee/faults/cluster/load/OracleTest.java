package io.levee.faults.cluster.load;

import static io.levee.faults.cluster.load.Outcome.CONFIRMED;
import static io.levee.faults.cluster.load.Outcome.IN_DOUBT;
import static io.levee.faults.cluster.load.Outcome.ROLLED_BACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.cluster.load.Oracle.Kind;
import io.levee.faults.cluster.load.Oracle.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;

class OracleTest {

  private static final Item FIRST = new Item(Route.QUEUE, "p", 1);
  private static final Item SECOND = new Item(Route.QUEUE, "p", 2);

  private final History history = new History();

  @Test
  void acceptsRedeliveryAfterAFailedCommit() {
    send(CONFIRMED, FIRST, SECOND);
    receive(ROLLED_BACK, FIRST);
    receive(IN_DOUBT, FIRST, SECOND);
    receive(CONFIRMED, FIRST, SECOND);

    assertThat(history.oracle().violations()).isEmpty();
    assertThat(history.oracle().counts()).contains("acks=1 acks-in-doubt=1 (0 applied)");
  }

  @Test
  void acceptsBothOutcomesOfACommitInDoubt() {
    send(IN_DOUBT, FIRST, SECOND);
    send(IN_DOUBT, new Item(Route.QUEUE, "p", 3), new Item(Route.QUEUE, "p", 4));
    receive(IN_DOUBT, FIRST, SECOND);

    assertThat(history.oracle().violations()).isEmpty();
    assertThat(history.oracle().counts())
        .contains("sends-in-doubt=2 (1 applied)", "acks-in-doubt=1 (1 applied)");
  }

  @Test
  void acceptsAnyOrderBetweenProducers() {
    Item other = new Item(Route.QUEUE, "q", 1);
    send(CONFIRMED, other);
    send(CONFIRMED, SECOND);
    receive(CONFIRMED, SECOND, other);

    assertThat(history.oracle().violations()).isEmpty();
  }

  @Test
  void findsALostSendOnceAllIsConsumed() {
    send(CONFIRMED, FIRST);
    send(CONFIRMED, SECOND);
    receive(CONFIRMED, SECOND);

    assertThat(history.oracle().violationsSoFar()).isEmpty();
    assertFinds(Kind.LOST, FIRST);
  }

  @Test
  void findsALossInOneOfTwoSubscriptions() {
    history.endSend(history.beginSend(Payloads.items(Target.EVENTS, "p", 1)), CONFIRMED);
    receive(CONFIRMED, new Item(Route.SUBSCRIPTION, "p", 1));

    assertFinds(Kind.LOST, new Item(Route.SUBSCRIPTION_BACKLOG, "p", 1));
  }

  @Test
  void findsALossAfterARollback() {
    send(IN_DOUBT, FIRST);
    receive(ROLLED_BACK, FIRST);

    assertFinds(Kind.LOST, FIRST);
  }

  @Test
  void findsAMessageStoredTwice() {
    send(CONFIRMED, FIRST);
    receive(CONFIRMED, FIRST, FIRST);

    assertFinds(Kind.DUPLICATED, FIRST);
  }

  @Test
  void findsAnUndoneAcknowledgement() {
    send(CONFIRMED, FIRST);
    receive(CONFIRMED, FIRST);
    receive(IN_DOUBT, FIRST);

    assertFinds(Kind.REDELIVERED_AFTER_ACK, FIRST);
  }

  @Test
  void findsReordering() {
    send(CONFIRMED, FIRST);
    send(CONFIRMED, SECOND);
    receive(CONFIRMED, SECOND);
    receive(CONFIRMED, FIRST);

    assertFinds(Kind.OUT_OF_ORDER, SECOND, FIRST);
  }

  @Test
  void findsARolledBackSendThatArrived() {
    send(ROLLED_BACK, FIRST);
    receive(CONFIRMED, FIRST);

    assertFinds(Kind.PHANTOM, FIRST);
  }

  @Test
  void findsADeadLetter() {
    Item dead = new Item(Route.DEAD_LETTERS, "p", 1);
    send(CONFIRMED, FIRST);
    receive(CONFIRMED, FIRST);
    receive(CONFIRMED, dead);

    assertFinds(Kind.PHANTOM, dead);
  }

  @Test
  void findsHalfOfASendInDoubt() {
    Item elsewhere = new Item(Route.QUEUE_BACKLOG, "p", 2);
    history.beginSend(List.of(FIRST, elsewhere));
    receive(CONFIRMED, FIRST);

    assertFinds(Kind.PARTIAL_SEND, elsewhere);
  }

  @Test
  void findsHalfOfAnAcknowledgementInDoubt() {
    send(CONFIRMED, FIRST, SECOND);
    receive(IN_DOUBT, FIRST, SECOND);
    receive(CONFIRMED, SECOND);

    assertFinds(Kind.PARTIAL_ACK, FIRST, SECOND);
  }

  private void send(Outcome outcome, Item... items) {
    history.endSend(history.beginSend(List.of(items)), outcome);
  }

  private void receive(Outcome outcome, Item... items) {
    history.received(List.of(items), outcome);
  }

  private void assertFinds(Kind kind, Item... items) {
    assertThat(history.oracle().violations()).containsExactly(new Violation(kind, List.of(items)));
  }
}
