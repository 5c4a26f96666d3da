package io.levee.activemq.logtopic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidSelectorException;
import org.apache.activemq.command.ConsumerInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a selector asks for, and what is left of it. */
final class ReplayRequestTest {

  private static String asked(String selector) throws InvalidSelectorException {
    ConsumerInfo info = new ConsumerInfo();
    info.setSelector(selector);
    return ReplayRequest.of(info)
        .map(request -> request.from() + " " + request.selector())
        .orElse("nothing");
  }

  @Test
  void aPlaceIsNamedInTheSelector() throws Exception {
    assertThat(asked("levee_from = 'beginning'")).isEqualTo("Seek[from=BEGINNING, offset=0] null");
    assertThat(asked("LEVEE_FROM='end'")).isEqualTo("Seek[from=END, offset=0] null");
    assertThat(asked("levee_from='position:17'")).isEqualTo("Seek[from=POSITION, offset=16] null");
    assertThat(asked("levee_from='time:17'")).isEqualTo("Seek[from=TIME, offset=17] null");
  }

  @Test
  void otherConditionsStay() throws Exception {
    assertThat(asked("price > 5 AND levee_from = 'end' OR urgent"))
        .isEqualTo("Seek[from=END, offset=0] price > 5 AND (1 = 1) OR urgent");
  }

  @Test
  void commentsAreSkipped() throws Exception {
    assertThat(asked("/* don't skip */ levee_from = 'end' -- see levee_from\n"))
        .endsWith(" /* don't skip */ (1 = 1) -- see levee_from\n");
  }

  @Test
  void twoMinusSignsOnTheLastLineAreNoComment() throws Exception {
    assertThat(asked("price > base--5 AND levee_from = 'end'"))
        .endsWith(" price > base--5 AND (1 = 1)");
  }

  @Test
  void aMillionMinusSignsAreReadInOnePass() throws Exception {
    assertThat(asked("-- levee_from\ra = " + "-".repeat(1_000_000) + "1 AND levee_from = 'end'"))
        .endsWith("-1 AND (1 = 1)");
  }

  @Test
  void aSelectorWithoutItAsksForNothing() throws Exception {
    assertThat(asked(null)).isEqualTo("nothing");
    assertThat(asked("price > 5 AND note = 'levee_from'")).isEqualTo("nothing");
    assertThat(asked("note = 'it''s levee_from = ' AND kind = 'end'")).isEqualTo("nothing");
    assertThat(asked("my_levee_from = 'end' OR levee_from2 = 'end'")).isEqualTo("nothing");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "levee_from = 17",
        "levee_from = beginning",
        "levee_from >= 'position:17'",
        "levee_from = 'position:3' AND levee_from = 'time:17'"
      })
  void aConditionThatCouldNeverMatchIsRefused(String selector) {
    assertThatThrownBy(() -> asked(selector))
        .isInstanceOf(InvalidSelectorException.class)
        .hasMessageContaining("must stand once");
  }

  @Test
  void anUnknownPlaceIsRefusedWithThoseThatThereAre() {
    assertThatThrownBy(() -> asked("levee_from = 'yesterday'"))
        .isInstanceOf(InvalidSelectorException.class)
        .hasMessageContaining("'position:17'")
        .hasMessageContaining("not 'yesterday'");
  }
}
