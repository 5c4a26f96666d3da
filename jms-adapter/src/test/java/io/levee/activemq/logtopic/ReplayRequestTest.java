package io.levee.activemq.logtopic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidSelectorException;
import org.apache.activemq.command.ConsumerInfo;
import org.junit.jupiter.api.Test;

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
  void aSelectorWithoutItAsksForNothing() throws Exception {
    assertThat(asked(null)).isEqualTo("nothing");
    assertThat(asked("price > 5 AND note = 'levee_from'")).isEqualTo("nothing");
  }

  @Test
  void anUnknownPlaceIsRefusedWithThoseThatThereAre() {
    assertThatThrownBy(() -> asked("levee_from = 'yesterday'"))
        .isInstanceOf(InvalidSelectorException.class)
        .hasMessageContaining("'position:17'")
        .hasMessageContaining("not 'yesterday'");
  }
}
