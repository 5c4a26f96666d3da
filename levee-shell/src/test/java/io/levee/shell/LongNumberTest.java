package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LongNumberTest extends ShellCase {

  @ParameterizedTest
  @ValueSource(strings = {"READ FROM t LIMIT %s;", "DEFINE TOPIC t RETAIN BYTES %skb;"})
  void aLongNumberIsRefusedWithoutBeingParsedOrRepeated(String statement) {
    assertThatExceptionOfType(ShellException.class)
        .isThrownBy(() -> does(statement.formatted("9".repeat(10_000))))
        .withMessageContaining("at most 100 characters")
        .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(200));
  }
}
