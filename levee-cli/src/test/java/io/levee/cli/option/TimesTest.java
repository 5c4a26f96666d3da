package io.levee.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2031-03-01T00:30:00Z                | 2031-03-01T00:30:00Z",
        "2031-03-01T00:30+02:00              | 2031-02-28T22:30:00Z",
        "2031-03-01T00:30:00+02:00:30        | 2031-02-28T22:29:30Z",
        "2031-03-01T00:30:00-0330            | 2031-03-01T04:00:00Z",
        "2031-03-01 00:30:00+05:45           | 2031-02-28T18:45:00Z",
        "2031-03-01 00:30:00.25-08           | 2031-03-01T08:30:00.250Z",
        "2031-03-01 00:30:00 +0100           | 2031-02-28T23:30:00Z",
        "2031-03-01T00:30:00,123456789+00:00 | 2031-03-01T00:30:00.123456789Z",
        "2031-03-01 00:30:00 UTC             | 2031-03-01T00:30:00Z"
      })
  void aTimeWithAnOffsetIsRead(String text, Instant expected) {
    assertThat(Times.parse(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "2031-03-01",
        "2031-03-01 00:30:00",
        "2031-03-01 00:30:00 IST",
        "2031-03-01 00:30:00+1",
        "2031-03-01 00:30:00+19",
        "2031-02-30 00:30:00+01"
      })
  void anAmbiguousOrImpossibleTimeIsRefused(String text) {
    assertThatThrownBy(() -> Times.parse(text)).isInstanceOf(DateTimeParseException.class);
  }
}
