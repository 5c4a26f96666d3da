package io.levee.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.check.Prefix.Bound;
import io.levee.faults.check.Prefix.Cell;
import io.levee.faults.history.Entry;
import io.levee.faults.history.Event;
import io.levee.faults.history.HistoryCase;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A step is a writer, its answer and its transaction. Step N runs from 10 N to 10 N + 5 ms. */
class PrefixTest extends HistoryCase {

  private static final String TWO = "w0 ok SYNC +a=1 +b=2; w0 ok SYNC -a=1 +c=3";
  private static final String BUFFERED = "w0 ok BUFFERED +a=1; w1 ok BUFFERED +b=2";
  private static final String BRANCH = "w0 ok SYNC +a=1; w0 ok PREPARE x -a=1 +b=2";
  private static final String X = "x=" + Prefix.IN_DOUBT;

  private Prefix prefix;
  private int steps;

  @BeforeEach
  void open() {
    prefix = new Prefix(history);
  }

  @ParameterizedTest
  @CsvSource({
    TWO + ", b=2 c=3, ''",
    TWO + ", c=3, LOST b",
    TWO + ", a=1 b=2 c=3, DOUBLED a",
    TWO + ", b=9 c=3, ALTERED b",
    TWO + ", b=2 b=2 c=3, DOUBLED b",
    TWO + ", b=2 c=3 z=1, ALTERED z",
    TWO + "; w0 ok SYNC +b=4, b=2 c=3, LOST b",
    TWO + "; w0 ok SYNC -a=1, b=2 c=3, DOUBLED a",
    TWO + "; w0 ok SYNC -b=9, c=3, ALTERED b",
    "w0 ? SYNC +a=1 +b=2, '', ''",
    "w0 ? SYNC +a=1 +b=2, a=1 b=2, ''",
    "w0 ? SYNC +a=1 +b=2, a=1, TORN a",
    "w0 no SYNC +a=1, a=1, PHANTOM a",
    BUFFERED + ", a=1, LOST b",
    BRANCH + ", " + X + ", ''",
    BRANCH + ", '', LOST x",
    BRANCH + ", b=2 " + X + ", PHANTOM b",
    BRANCH + ", a=1 " + X + ", DOUBLED a",
    BRANCH + "; w0 ? COMMIT x, b=2, ''",
    BRANCH + "; w0 ? COMMIT x, '', TORN x",
    BRANCH + "; w0 ok COMMIT x, b=2 " + X + ", DOUBLED x",
    BRANCH + "; w0 ok ROLLBACK x, a=1, ''",
    BRANCH + "; w0 ok ROLLBACK x, '', LOST a",
    "w0 ok SYNC +a=q/1; w1 ok SYNC +b=q/2, b=q/2 a=q/1, OUT_OF_ORDER a",
    "w0 ok SYNC +a=q/1 +b=q/2, b=q/2 a=q/1, OUT_OF_ORDER a",
    "w0 ? SYNC +a=q/1; w1 ok SYNC +b=q/2, b=q/2 a=q/1, ''"
  })
  void afterAKill(String transactions, String content, String violations) {
    write(transactions);
    assertThat(compare(content, Bound.CONFIRMED)).isEqualTo(violations);
  }

  @ParameterizedTest
  @CsvSource({
    BUFFERED + ", '', ''",
    BUFFERED + ", a=1, ''",
    BUFFERED + ", b=2, TORN a",
    BUFFERED + "; w2 ok SYNC +c=3, '', LOST c TORN a TORN b"
  })
  void afterAPowerCut(String transactions, String content, String violations) {
    write(transactions);
    assertThat(compare(content, Bound.SYNCED)).isEqualTo(violations);
  }

  @Test
  void aBackupNeedsWhatWasConfirmedBeforeIt() {
    write("w0 ok SYNC +a=1");
    Bound bound = Bound.confirmedWithin(prefix.position());
    write("w0 ok SYNC +b=2");
    assertThat(compare("a=1", bound)).isEmpty();
    assertThat(compare("", bound)).isEqualTo("LOST a");

    write("w0 ok PREPARE x -a=1; w1 ok SYNC +c=3; w0 ok ROLLBACK x");
    assertThat(compare("a=1 b=2 c=3", bound)).as("after the rollback").isEmpty();
    assertThat(compare("b=2 c=3", bound)).isEqualTo("TORN x");
  }

  @Test
  void aConfirmationAfterTheSuccessorsReadMustBeInIt() {
    String read = read("");
    write("w0 ok SYNC +a=1");
    prefix.accept(read, Bound.CONFIRMED);
    assertThat(findings()).isEqualTo("LOST");
  }

  @Test
  void aReadSettlesAnUnknownOutcome() {
    write("w0 ok SYNC +a=1; w0 ? SYNC -a=1 +b=2");
    assertThat(prefix.expected(Bound.CONFIRMED).certain()).isEmpty();
    prefix.accept(read("b=2"), Bound.CONFIRMED);
    assertThat(compare("a=1", Bound.CONFIRMED)).isEqualTo("DOUBLED a LOST b");
  }

  @Test
  void aCommitNumberAllowsOneState() {
    write("w0 7 SYNC +a=1; w0 9 SYNC -a=1 +b=2");
    assertThat(prefix.compareAt(cells("a=1"), 8, 22, 22)).isEmpty();
    assertThat(prefix.compareAt(cells("b=2"), 9, 22, 22)).isEmpty();
    assertThat(prefix.compareAt(cells("b=2"), 8, 22, 22)).isPresent();
    assertThat(prefix.compareAt(cells("a=1"), 9, 22, 22)).isPresent();
    assertThat(prefix.compareAt(cells("a=1 b=2"), 9, 22, 22)).isPresent();
  }

  @Test
  void withoutCommitNumbersTheTimesBoundThePrefix() {
    write("w0 ok SYNC +a=q/1; w0 ok SYNC +b=q/2; w0 ok SYNC +c=q/3");
    assertThat(prefix.compareAt(cells("a=q/1"), 5, 22, 22)).isEmpty();
    assertThat(prefix.compareAt(cells("a=q/1 b=q/2"), 5, 22, 22)).isEmpty();
    assertThat(prefix.compareAt(cells(""), 5, 22, 22)).isPresent();
    assertThat(prefix.compareAt(cells("a=q/1 b=q/2 c=q/3"), 5, 22, 22)).isPresent();
    assertThat(prefix.compareAt(cells("b=q/2 a=q/1"), 5, 22, 22)).isPresent();
    assertThat(prefix.compareAt(cells("a=q/1"), 5, 22, 26)).isPresent();
  }

  @Test
  void noRestoreHasWhatAPowerCutHasUndone() {
    write("w0 1 SYNC +a=1; w0 2 BUFFERED +b=2; w0 3 BUFFERED -b=2 +c=3; w0 4 BUFFERED -a=1 +d=4");
    prefix.accept(read("a=1 c=3"), Bound.SYNCED);
    write("w0 4 SYNC +e=5");
    assertThat(history.findings()).isEmpty();
    assertThat(prefix.compareAt(cells("a=1 b=2"), 2, 22, 22)).isEmpty();
    assertThat(prefix.compareAt(cells("a=1 c=3 e=5"), 4, 52, 52)).isEmpty();
    assertThat(prefix.compareAt(cells("c=3 d=4"), 4, 42, 42)).isPresent();
  }

  private void write(String transactions) {
    for (String step : transactions.split("; ", -1)) {
      String[] words = step.split(" ", 3);
      String client = prefix.current() + "/" + words[0];
      String id = "t" + ++steps;
      Instant begin = Instant.ofEpochMilli(10L * steps);
      Event outcome =
          Map.of("?", Event.UNKNOWN, "no", Event.ROLLED_BACK)
              .getOrDefault(words[1], Event.COMMITTED);
      history.write(new Entry(begin, client, id, Event.WRITE, words[2]));
      history.write(
          new Entry(begin.plusMillis(5), client, id, outcome, words[1].replace("ok", "0")));
    }
  }

  private String read(String content) {
    String name = "r" + prefix.position();
    history.note(name);
    cells(content).forEach(cell -> history.write("store", name, Event.FOUND, cell.toString()));
    return name;
  }

  private String compare(String content, Bound bound) {
    return prefix.compare(prefix.current(), read(content), bound).stream()
        .map(violation -> violation.finding() + " " + violation.cell().name())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  private static List<Cell> cells(String content) {
    return content.isEmpty()
        ? List.of()
        : Stream.of(content.split(" ", -1)).map(Cell::parse).toList();
  }
}
