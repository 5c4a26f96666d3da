package io.levee.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forms of {@code --since} and {@code --until}. */
final class PointConverterTest {
  private static final Clock BERLIN =
      Clock.fixed(Instant.parse("2030-01-31T12:00:00Z"), ZoneId.of("Europe/Berlin"));

  @ParameterizedTest
  @CsvSource({
    "'2030-01-30 14:02:03,456', false, 2030-01-30T13:02:03.456Z",
    "2030-07-01T14:02, true, 2030-07-01T12:02:00Z",
    "09:15:00.250, false, 2030-01-31T08:15:00.250Z",
    "2030-01-30, false, 2030-01-29T23:00:00Z",
    "2030-01-30, true, 2030-01-30T22:59:59.999Z",
    "10m, false, 2030-01-31T11:50:00Z",
    "7d, true, 2030-01-24T12:00:00Z"
  })
  void aChosenInstantIsPrinted(String text, boolean end, Instant expected) {
    PointConverter.Point point = new PointConverter(BERLIN, end).convert(text);
    assertThat(point.value().time()).contains(expected);
    assertThat(point.reading().orElseThrow()).contains(expected.toString());
  }

  @ParameterizedTest
  @CsvSource({"20300131, write 2030-01-31", "1896091200, 2030-01-31T12:00:00Z in seconds"})
  void aDoubtfulNumberStaysACommit(long number, String advice) {
    PointConverter converter = new PointConverter(BERLIN, false);
    assertThat(converter.convert("" + number).value().commit()).hasValue(number);
    assertThat(converter.convert("" + number).reading().orElseThrow()).contains(advice);
    assertThat(converter.convert("commit:" + number).reading()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "2030-10-27 02:30, clock change",
    "2030-03-31 02:30, clock change",
    "2030-02-30, neither",
    "10M, neither",
    "20300131120000, write 2030-01-31"
  })
  void anUnclearTimeIsRefused(String text, String reason) {
    assertThatThrownBy(() -> new PointConverter(BERLIN, false).convert(text))
        .hasMessageContaining(reason);
  }
}
