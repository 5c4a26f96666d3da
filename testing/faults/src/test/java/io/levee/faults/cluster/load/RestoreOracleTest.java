package io.levee.faults.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.archive.ArchiveOracle.Ledger.Moment;
import io.levee.faults.cluster.load.Queues.RestoreOracle;
import io.levee.faults.history.Event;
import io.levee.faults.history.Item;
import io.levee.faults.history.Operation;
import io.levee.faults.history.Rule;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreOracleTest {
  private final RestoreOracle oracle =
      new RestoreOracle(
          List.of(
              operation("12", "", Event.COMMITTED, 10),
              operation("3", "", Event.ROLLED_BACK, 10),
              operation("", "12", Event.ROLLED_BACK, 20),
              operation("", "12", Event.COMMITTED, 30)),
          rule -> rule == Rule.ORDERED ? Set.of("q") : Set.of());

  @ParameterizedTest
  @CsvSource({
    "9, '', ''", "9, 12, PHANTOM", "12, '', ''", "12, 12, ''", "12, 1, TORN", "16, '', LOST",
        "16, 123, PHANTOM",
    "16, 21, OUT_OF_ORDER", "16, 112, DOUBLED", "26, 12, ''", "26, '', LOST", "32, 12, ''",
        "32, '', ''", "32, 2, TORN",
    "36, '', ''", "36, 12, DOUBLED"
  })
  void theTimesDecideWhatARestoredStoreMayHold(long millis, String content, String expected) {
    assertThat(
            oracle.violations(items(content), new Moment(1, millis, millis)).stream()
                .map(each -> each.finding().name())
                .distinct()
                .collect(Collectors.joining()))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN, 20, ''", "COMMITTED, 28, 1"})
  void aReceiptOfUnconfirmedSendsIsInOrder(Event firstSend, long secondSend, String content) {
    List<Operation> history =
        List.of(
            operation("1", "", firstSend, 10),
            operation("2", "", Event.COMMITTED, secondSend),
            operation("", "12", Event.COMMITTED, 30));
    RestoreOracle other = new RestoreOracle(history, oracle.rules());
    assertThat(other.violations(items(content), new Moment(1, 32, 32))).isEmpty();
  }

  private static Operation operation(String sends, String receives, Event outcome, long began) {
    Instant start = Instant.ofEpochMilli(began);
    return new Operation(
        "t", "c", items(sends), items(receives), outcome, start, start.plusMillis(5));
  }

  private static List<Item> items(String digits) {
    return digits.chars().mapToObj(digit -> new Item("q", "p", digit - '0')).toList();
  }
}
