package io.levee.faults.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transaction N sends message N, and runs from 10 N to 10 N + 5 ms. */
class HistoryTest {

  private final History history = new History();
  private final Oracle oracle = new Oracle(new Findings());

  @Test
  void aCommitNumberAllowsOneState() {
    confirm(1, 7, false);
    confirm(2, 9, false, 1);

    assertThat(history.compare(messages(1), 8, 22, 22)).isEmpty();
    assertThat(history.compare(messages(2), 9, 22, 22)).isEmpty();
    assertThat(history.compare(messages(2), 8, 22, 22)).isPresent();
    assertThat(history.compare(messages(1), 9, 22, 22)).isPresent();
    assertThat(history.compare(messages(1, 2), 9, 22, 22).orElseThrow()).contains("adds [1]");
  }

  @Test
  void withoutCommitNumbersTheTimesBoundThePrefix() {
    IntStream.rangeClosed(1, 3).forEach(id -> confirm(id, 0, false));

    assertThat(history.compare(messages(1), 5, 22, 22)).isEmpty();
    assertThat(history.compare(messages(1, 2), 5, 22, 22)).isEmpty();
    assertThat(history.compare(messages(), 5, 22, 22)).isPresent();
    assertThat(history.compare(messages(1, 2, 3), 5, 22, 22)).isPresent();
    assertThat(history.compare(messages(2, 1), 5, 22, 22)).isPresent();
    assertThat(history.compare(messages(1), 5, 22, 26)).isPresent();
  }

  @Test
  void aPowerCutCanUndoOnlyTheLastBufferedCommits() {
    confirm(1, 1, false);
    confirm(2, 2, true);
    confirm(3, 3, true, 2);
    confirm(4, 4, true, 1);
    history.doubtUnsynced(oracle);
    assertThat(oracle.stored()).as("3 and 4 are in doubt").isEmpty();
    history.adopt(messages(1, 3), 48);
    confirm(5, 4, false);

    assertThat(history.compare(messages(1, 2), 2, 22, 22)).isEmpty();
    assertThat(history.compare(messages(1, 3, 5), 4, 52, 52)).isEmpty();
    assertThat(history.compare(messages(3, 4), 4, 42, 42)).isPresent();
  }

  private void confirm(int id, long commit, boolean buffered, int... received) {
    Transaction transaction =
        new Transaction(List.of(new Transaction.Send("q", id, 50)), List.of(), buffered);
    oracle.began(transaction, messages(received));
    oracle.confirmed(transaction, messages(received), List.of());
    history.add(
        transaction,
        messages(received),
        Optional.of(new Confirmation(10L * id, 10L * id + 5, commit, List.of())));
  }

  private static List<Seen> messages(int... ids) {
    return IntStream.of(ids)
        .mapToObj(id -> new Seen("q", id, Bodies.digest(Bodies.body(id, 50))))
        .toList();
  }
}
