package io.levee.faults.cluster.load;

import static io.levee.faults.cluster.load.Outcome.CONFIRMED;
import static io.levee.faults.cluster.load.Outcome.ROLLED_BACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.faults.archive.Ledger.Moment;
import io.levee.faults.cluster.load.History.Operation;
import io.levee.faults.cluster.load.Oracle.Violation;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreOracleTest {

  private final RestoreOracle oracle =
      new RestoreOracle(
          List.of(operation("12", CONFIRMED, 10), operation("3", ROLLED_BACK, 10)),
          List.of(operation("12", ROLLED_BACK, 20), operation("12", CONFIRMED, 30)));

  @ParameterizedTest
  @CsvSource({
    "9, '', ''",
    "9, 12, PHANTOM",
    "12, '', ''",
    "12, 12, ''",
    "12, 1, PARTIAL_SEND",
    "16, '', LOST",
    "16, 123, PHANTOM",
    "16, 21, OUT_OF_ORDER",
    "16, 112, DUPLICATED",
    "26, 12, ''",
    "26, '', LOST",
    "32, 12, ''",
    "32, '', ''",
    "32, 2, PARTIAL_ACK",
    "36, '', ''",
    "36, 12, REDELIVERED_AFTER_ACK"
  })
  void theTimesDecideWhatARestoredStoreMayHold(long millis, String content, String expected) {
    List<Violation> found = oracle.violations(items(content), new Moment(1, millis, millis));

    assertThat(
            found.stream().map(each -> each.kind().name()).distinct().collect(Collectors.joining()))
        .isEqualTo(expected);
  }

  private static Operation operation(String digits, Outcome outcome, long began) {
    return new Operation(
        items(digits), outcome, Instant.ofEpochMilli(began), Instant.ofEpochMilli(began + 5));
  }

  private static List<Item> items(String digits) {
    return digits.chars().mapToObj(digit -> new Item(Route.QUEUE, "p", digit - '0')).toList();
  }
}
