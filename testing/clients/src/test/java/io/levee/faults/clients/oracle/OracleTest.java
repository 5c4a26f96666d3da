package io.levee.faults.clients.oracle;

import static io.levee.faults.cluster.exactlyonce.journal.Event.ARRIVED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.BROKER_BACK;
import static io.levee.faults.cluster.exactlyonce.journal.Event.COMMITTED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.DEAD_LETTERED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.DISCONNECTED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.FAULT;
import static io.levee.faults.cluster.exactlyonce.journal.Event.GAVE_UP;
import static io.levee.faults.cluster.exactlyonce.journal.Event.HANDLED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.IDLE;
import static io.levee.faults.cluster.exactlyonce.journal.Event.IN_DOUBT;
import static io.levee.faults.cluster.exactlyonce.journal.Event.LEFT;
import static io.levee.faults.cluster.exactlyonce.journal.Event.RECEIVED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.REFUSED;
import static io.levee.faults.cluster.exactlyonce.journal.Event.ROLLED_BACK;
import static io.levee.faults.cluster.exactlyonce.journal.Event.SENT;
import static io.levee.faults.cluster.exactlyonce.journal.Event.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Item;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Round;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Finding.Kind;
import io.levee.faults.cluster.exactlyonce.journal.Entry;
import io.levee.faults.cluster.exactlyonce.journal.Event;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OracleTest {

  private Lane lane = new Lane(Stack.SPRING_XA, false);
  private int round = 1;
  private final List<Entry> journal = new ArrayList<>();

  /** The broker returns shortly before midnight, so that longer waits cross it. */
  private LocalTime now = LocalTime.of(23, 59, 55);

  @Test
  void completedWorkHasNoFinding() {
    resume();
    write(item(Item.Kind.NOTICE, 2), SENT, ARRIVED);
    write(item(Item.Kind.SCRATCH, 3), SENT);
    write(order(4), UNKNOWN);

    assertThat(kinds(Disruption.DELETE)).isEmpty();
  }

  @Test
  void confirmedMessagesThatAreNowhereAreLost() {
    resume();
    write(order(2), SENT);
    write(item(Item.Kind.NOTICE, 3), SENT);
    write(item(Item.Kind.REPORT, 4), SENT);

    assertThat(kinds(Disruption.KILL)).containsExactly(Kind.LOST, Kind.LOST, Kind.LOST);
  }

  @Test
  void committedResultIsLostEvenIfItsOrderIsBack() {
    resume();
    write(order(2), SENT, RECEIVED, HANDLED, DEAD_LETTERED);
    write(result(2), COMMITTED);

    assertThat(kinds(Disruption.KILL)).containsExactly(Kind.LOST, Kind.DEAD_LETTERED);
  }

  @Test
  void xaJobIsDoubledInEitherResourceOrByItsQueuedOrder() {
    resume();
    write(result(2), COMMITTED, COMMITTED, ARRIVED);
    write(result(3), COMMITTED, ARRIVED, ARRIVED);
    complete(4);
    write(order(4), LEFT);

    assertThat(kinds(Disruption.KILL)).containsExactly(Kind.DOUBLED, Kind.DOUBLED, Kind.DOUBLED);
  }

  @Test
  void resultMayRepeatWithoutXa() {
    lane = new Lane(Stack.STOMP, false);
    resume();
    write(result(1), ARRIVED);

    Outcome outcome = judge(Disruption.KILL);

    assertThat(outcome.findings()).isEmpty();
    assertThat(outcome.samples().get(0).repeats()).isEqualTo(1);
  }

  @Test
  void messageOfAnUncommittedTransactionIsTorn() {
    resume();
    write(result(2), ARRIVED);
    write(order(3), ROLLED_BACK, RECEIVED);

    assertThat(kinds(Disruption.KILL)).containsExactly(Kind.TORN, Kind.TORN);
  }

  @Test
  void deadLetterAndRefusalAreNotLosses() {
    resume();
    write(order(2), SENT, DEAD_LETTERED);
    write(item(Item.Kind.REPORT, 3), REFUSED);

    assertThat(kinds(Disruption.RESTART)).containsExactly(Kind.DEAD_LETTERED, Kind.REFUSED);
  }

  @Test
  void rollbackAndDisconnectAreRefusalsOnlyWithoutAnInterruption() {
    resume();
    write(order(2), RECEIVED, HANDLED);
    complete(2);
    writeForRound(DISCONNECTED, "reset");

    assertThat(kinds(Disruption.DROP)).isEmpty();
    assertThat(judge(Disruption.DROP).samples().get(0).rollbacks()).isEqualTo(1);
    assertThat(kinds(Disruption.DELETE)).containsExactly(Kind.REFUSED, Kind.REFUSED);
  }

  @Test
  void oneRollbackPerSessionBeforeTheFirstDeletionBelongsToThePreviousInterruption() {
    resume();
    round = 2;
    int sessions = lane.stack().sessions();
    for (int number = 2; number < 2 + sessions; number++) {
      rollBackOnce(number);
    }
    int beforeFault = journal.size();
    writeForRound(FAULT, "delete");
    resume();
    assertThat(judgeDeletionsAfter(Disruption.KILL).findings()).isEmpty();
    assertThat(judgeDeletionsAfter(Disruption.KILL).samples())
        .extracting(Outcome.Sample::rollbacks)
        .containsExactly(sessions, 0);
    assertThat(judgeDeletionsAfter(Disruption.DELETE).findings()).hasSize(1);

    rollBackOnce(100);
    assertThat(judgeDeletionsAfter(Disruption.KILL).findings()).as("after a deletion").hasSize(1);
    journal.add(journal.remove(beforeFault));
    assertThat(judgeDeletionsAfter(Disruption.KILL).findings()).as("one too many").hasSize(1);
  }

  private void rollBackOnce(int number) {
    write(order(number), RECEIVED, HANDLED);
    complete(number);
  }

  private Outcome judgeDeletionsAfter(Disruption event) {
    return Oracle.judge(
        history(), List.of(new Round(1, event, 7), new Round(2, Disruption.DELETE, 7)));
  }

  @Test
  void plannedFailureIsNoRollback() {
    resume();
    write(order(2), RECEIVED);
    complete(2);

    assertThat(kinds(Disruption.DELETE)).isEmpty();
  }

  @Test
  void stallCountsAlthoughTheReopenedClientCompletesTheWork() {
    resume();
    now = now.plusSeconds(20);
    write(order(2), SENT, RECEIVED);
    writeForRound(GAVE_UP, "1");
    complete(2);

    assertThat(kinds(Disruption.DROP)).containsExactly(Kind.INCOMPLETE);
  }

  @Test
  void dispatchedOrderThatNoHandlerGetsIsNamed() {
    resume();
    write(order(2), SENT);
    now = now.plusSeconds(20);
    writeForRound(GAVE_UP, "1");
    write(order(2), LEFT);

    assertThat(kinds(Disruption.DROP)).containsExactly(Kind.STAYS_DISPATCHED);
  }

  @Test
  void resultFromBeforeTheEventDoesNotShowThatCommitsResumed() {
    write(order(1), SENT, RECEIVED, HANDLED);
    writeForRound(BROKER_BACK, "a");
    write(result(1), COMMITTED, ARRIVED);
    assertThat(kinds(Disruption.KILL)).containsExactly(Kind.INCOMPLETE);

    now = now.plusSeconds(16);
    complete(2);
    assertThat(kinds(Disruption.KILL)).containsExactly(Kind.LATE);
  }

  @Test
  void fifteenSecondsAreInTime() {
    writeForRound(BROKER_BACK, "a");
    now = now.plusSeconds(15);
    complete(1);

    assertThat(kinds(Disruption.KILL)).isEmpty();
  }

  @Test
  void campaignReportsRefusedDeletionsAndPreparedBranches() {
    resume();
    journal.add(new Entry(now.toString(), History.CAMPAIGN, "1", REFUSED, "error"));
    journal.add(new Entry(now.toString(), History.CAMPAIGN, "1", IN_DOUBT, "xid"));

    assertThat(kinds(Disruption.DELETE)).containsExactly(Kind.REFUSED, Kind.IN_DOUBT);
  }

  @Test
  void workIsCompleteOnceTheSenderIsIdleAndAllResultsHaveArrived() {
    resume();
    assertThat(history().work(lane, 1).isComplete()).isFalse();
    write(order(2), SENT);
    writeForRound(IDLE, "");
    assertThat(history().work(lane, 1).isComplete()).isFalse();
    write(result(2), COMMITTED, ARRIVED);
    assertThat(history().work(lane, 1).isComplete()).isTrue();
  }

  private void resume() {
    writeForRound(BROKER_BACK, "a");
    complete(1);
  }

  private void complete(int number) {
    write(order(number), SENT, RECEIVED, HANDLED);
    write(result(number), COMMITTED, ARRIVED);
  }

  private Item order(int number) {
    return item(Item.Kind.ORDER, number);
  }

  private Item result(int number) {
    return item(Item.Kind.RESULT, number);
  }

  private Item item(Item.Kind kind, int number) {
    return new Item(lane, round, kind, number);
  }

  private void write(Item item, Event... events) {
    for (Event event : events) {
      journal.add(new Entry(now.toString(), lane.toString(), item.toString(), event, ""));
    }
  }

  private void writeForRound(Event event, String detail) {
    journal.add(new Entry(now.toString(), lane.toString(), "" + round, event, detail));
  }

  private History history() {
    History history = new History(List.of(lane));
    journal.forEach(history::add);
    return history;
  }

  private Outcome judge(Disruption event) {
    return Oracle.judge(history(), List.of(new Round(1, event, 7)));
  }

  private List<Kind> kinds(Disruption event) {
    return judge(event).findings().stream().map(Finding::kind).toList();
  }
}
