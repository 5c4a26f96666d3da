package io.levee.perf.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("harnesses")
final class SyncDelayTest {

  @ParameterizedTest
  @CsvSource({
    "none, NONE, 0",
    "overlap-2ms, OVERLAP, 2000",
    "queue-0.25ms, QUEUE, 250",
    "queue-100ms, QUEUE, 100000"
  })
  void roundTripsThroughItsNameAndTheEnvironment(String name, SyncDelay.Model model, long micros) {
    SyncDelay delay = SyncDelay.parse(name);

    assertThat(delay).isEqualTo(new SyncDelay(model, micros)).hasToString(name);
    assertThat(SyncDelay.of(new Environment(delay.facts()))).isEqualTo(delay);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2ms", "overlap-2", "queue-0ms", "queue--1ms", "overlap-0.0001ms"})
  void rejectsOtherNamesWithAnExample(String name) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SyncDelay.parse(name))
        .withMessageContainingAll("'" + name + "'", "overlap-2ms");
  }

  @Test
  void resultFileWithoutTheFactsHasNoDelay() {
    assertThat(SyncDelay.of(new Environment(Map.of()))).isEqualTo(SyncDelay.NONE);
  }
}
