package io.levee.faults.clients.oracle;

import static io.levee.faults.clients.model.Disruption.DELETE;
import static io.levee.faults.clients.model.Disruption.KILL;
import static io.levee.faults.clients.model.Payload.Kind.NOTICE;
import static io.levee.faults.clients.model.Payload.Kind.ORDER;
import static io.levee.faults.clients.model.Payload.Kind.REPORT;
import static io.levee.faults.clients.model.Payload.Kind.SCRATCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.clients.model.Disruption;
import io.levee.faults.clients.model.Lane;
import io.levee.faults.clients.model.Mark;
import io.levee.faults.clients.model.Payload;
import io.levee.faults.clients.model.Stack;
import io.levee.faults.clients.oracle.Problem.Kind;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrialsTest {
  @AutoClose private History history;
  private Lane lane = new Lane(Stack.SPRING_XA, false);
  private int trial = 1;
  private int numbers;
  private Duration ahead = Duration.ZERO;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    history = new History(directory.resolve("history.txt"));
  }

  @Test
  void completedWorkHasNoProblem() {
    resume();
    collect(send(NOTICE, Event.COMMITTED));
    send(SCRATCH, Event.COMMITTED);
    receive(send(ORDER, Event.UNKNOWN));
    Payload failsOnce = order();
    receive(failsOnce);
    complete(failsOnce);

    assertThat(kinds(DELETE)).isEmpty();
  }

  @Test
  void confirmedMessagesThatAreNowhereAreLost() {
    resume();
    Stream.of(ORDER, NOTICE, REPORT).forEach(kind -> send(kind, Event.COMMITTED));

    assertThat(kinds(KILL)).containsExactly(Kind.LOST, Kind.LOST, Kind.LOST);
  }

  @Test
  void committedResultIsLostEvenIfItsOrderIsBack() {
    resume();
    Payload order = order();
    book(handle(order));
    deadLetter(order);

    assertThat(kinds(KILL)).containsExactly(Kind.DEAD_LETTERED, Kind.LOST);
  }

  @Test
  void xaJobIsDoubledByASecondCommitOrArrivalOrByItsQueuedOrder() {
    resume();
    Payload twice = order();
    complete(twice);
    complete(twice);
    collect(complete(order()));
    Payload queued = order();
    complete(queued);
    collect(queued);

    assertThat(kinds(KILL)).containsExactly(Kind.DOUBLED, Kind.DOUBLED, Kind.DOUBLED);
  }

  @Test
  void resultMayRepeatWithoutXa() {
    lane = new Lane(Stack.STOMP, false);
    collect(resume());

    assertThat(kinds(KILL)).isEmpty();
    assertThat(judge(KILL).samples().get(0).repeats()).isEqualTo(1);
  }

  @Test
  void messageOfAnUncommittedTransactionIsTorn() {
    resume();
    collect(handle(order()));
    receive(send(ORDER, Event.ROLLED_BACK));

    assertThat(kinds(KILL)).containsExactly(Kind.TORN, Kind.TORN);
  }

  @Test
  void deadLetterRefusalAndQueuedOrderAreNotLosses() {
    resume();
    deadLetter(order());
    mark(Mark.REFUSED, send(REPORT, Event.UNKNOWN), "error");
    collect(order());

    assertThat(kinds(KILL)).containsExactly(Kind.DEAD_LETTERED, Kind.REFUSED, Kind.INCOMPLETE);
  }

  @Test
  void rollbackAndDisconnectAreRefusalsOnlyWithoutAnInterruption() {
    resume();
    rollBackOnce();
    mark(Mark.DISCONNECTED, trial, "reset");

    assertThat(kinds(KILL)).isEmpty();
    assertThat(kinds(DELETE)).containsExactly(Kind.REFUSED, Kind.REFUSED);
  }

  @Test
  void oneRollbackPerSessionBeforeTheFirstDeletionBelongsToThePreviousInterruption() {
    rollBackBeforeSecondEvent(3);

    assertThat(kinds(KILL, DELETE)).isEmpty();
    assertThat(judge(KILL, DELETE).samples())
        .extracting(Outcome.Sample::rollbacks)
        .containsExactly(3, 0);
    assertThat(kinds(DELETE, DELETE)).containsExactly(Kind.REFUSED);
    rollBackOnce();
    assertThat(kinds(KILL, DELETE)).as("after a deletion").containsExactly(Kind.REFUSED);
  }

  @Test
  void moreRollbacksThanSessionsAreRefusals() {
    rollBackBeforeSecondEvent(4);

    assertThat(kinds(KILL, DELETE)).containsExactly(Kind.REFUSED);
  }

  @Test
  void stallCountsAlthoughTheReopenedClientCompletesTheWork() {
    resume();
    Payload order = order();
    receive(order);
    mark(Mark.GAVE_UP, trial, "1");
    complete(order);

    assertThat(kinds(KILL)).containsExactly(Kind.INCOMPLETE);
  }

  @Test
  void dispatchedOrderThatNoHandlerGetsIsNamed() {
    resume();
    Payload order = order();
    ahead = Duration.ofSeconds(20);
    mark(Mark.GAVE_UP, trial, "1");
    collect(order);

    assertThat(kinds(KILL)).containsExactly(Kind.STAYS_DISPATCHED);
  }

  @Test
  void resultFromBeforeTheEventDoesNotShowThatCommitsResumed() {
    Payload early = handle(order());
    brokerReturns();
    book(early);
    collect(early);
    assertThat(kinds(KILL)).containsExactly(Kind.INCOMPLETE);

    ahead = Duration.ofSeconds(16);
    complete(order());
    assertThat(kinds(KILL)).containsExactly(Kind.LATE);
  }

  @Test
  void campaignReportsRefusedDeletionsAndPreparedBranches() {
    resume();
    Mark.REFUSED.write(history, History.CAMPAIGN, 1, "error");
    Mark.IN_DOUBT.write(history, History.CAMPAIGN, 1, "xid");

    assertThat(kinds(DELETE)).containsExactly(Kind.REFUSED, Kind.IN_DOUBT);
  }

  @Test
  void workIsCompleteOnceTheSenderIsIdleAndAllResultsHaveArrived() {
    assertThat(trials().work(lane, 1).isComplete()).isFalse();
    Payload order = order();
    mark(Mark.IDLE, trial, "");
    assertThat(trials().work(lane, 1).isComplete()).isFalse();
    complete(order);
    assertThat(trials().work(lane, 1).isComplete()).isTrue();
  }

  private void rollBackBeforeSecondEvent(int orders) {
    resume();
    trial = 2;
    for (int i = 0; i < orders; i++) {
      rollBackOnce();
    }
    resume();
  }

  private void rollBackOnce() {
    Payload order = order();
    handle(order);
    complete(order);
  }

  private Payload resume() {
    brokerReturns();
    return complete(order());
  }

  private void brokerReturns() {
    Mark.EVENT_BEGINS.write(history, History.CAMPAIGN, trial, "");
    Mark.BROKER_BACK.write(history, History.CAMPAIGN, trial, "");
  }

  private Payload order() {
    return send(ORDER, Event.COMMITTED);
  }

  private Payload send(Payload.Kind kind, Event outcome) {
    Payload payload = new Payload(lane, trial, kind, ++numbers, 0);
    history.write(lane.toString(), payload.toString(), Event.SEND, payload.effects());
    history.end(lane.toString(), payload.toString(), outcome);
    return payload;
  }

  private Payload receive(Payload order) {
    Payload result = order.result(++numbers);
    history.write(lane.toString(), result.toString(), Event.SEND, result.effects());
    history.write(lane.toString(), result.toString(), Event.RECEIVE, List.of(order.item()));
    return result;
  }

  private Payload handle(Payload order) {
    Payload result = receive(order);
    mark(Mark.HANDLED, result, "");
    return result;
  }

  private Payload complete(Payload order) {
    Payload result = handle(order);
    if (result.isBooked()) {
      book(result);
    }
    collect(result);
    return result;
  }

  private void book(Payload result) {
    history.end(lane.toString(), result.toString(), Event.COMMITTED);
    history.consumed(lane.toString(), List.of(result.row()));
  }

  private void collect(Payload payload) {
    history.consumed("collector", List.of(payload.item()));
    mark(Mark.COLLECTED, payload, "");
  }

  private void deadLetter(Payload payload) {
    history.begin("collector", Event.RECEIVE, List.of(payload.item()));
    mark(Mark.DEAD_LETTERED, payload, "");
  }

  private void mark(Mark mark, Object subject, String detail) {
    Instant time = Instant.now().plus(ahead);
    history.write(new Entry(time, "" + lane, "" + subject, Event.STEP, mark + " " + detail));
  }

  private Trials trials(Disruption... events) {
    Trials trials = new Trials(history, List.of(lane));
    Stream.of(events).forEach(trials::begin);
    trials.refresh();
    return trials;
  }

  private Outcome judge(Disruption... events) {
    return trials(events).judge();
  }

  private List<Kind> kinds(Disruption... events) {
    return judge(events).problems().stream().map(Problem::kind).toList();
  }
}
