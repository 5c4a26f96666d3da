package io.levee.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ByteSizesTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "4096, 4096",
    "' 7b ', 7",
    "12 bytes, 12",
    "64kb, 65536",
    "512 MB, 536870912",
    "1.5gb, 1610612736",
    "1GiB, 1073741824",
    "1 G, 1073741824",
    "1Gi, 1073741824",
    "0.1k, 102",
    "3tb, 3298534883328",
    "9223372036854775807, 9223372036854775807"
  })
  void parsesANumberWithAnOptionalUnit(String text, long bytes) {
    assertThat(ByteSizes.parse(text)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "mb", "-1", "1.5", "1,5gb", "1.gb", "12 apples", "1e9", "1 g b"})
  void refusesOtherTextAndQuotesIt(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ByteSizes.parse(text))
        .withMessageStartingWith("'" + text + "' is not a size");
  }

  @Test
  void refusesASizeThatOverflows() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ByteSizes.parse("8388608tb"))
        .withMessageContaining("too large");
  }
}
