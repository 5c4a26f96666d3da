package io.levee.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.filter.DestinationFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DestinationPatternTest {

  @ParameterizedTest
  @ValueSource(strings = {">", "*", "a.>", "a.*", "*.b", "a.*.c", "*.b.>", "a.b.>", "a*", "a.b"})
  void matchesOrdinaryNamesAsActiveMqDoes(String pattern) {
    DestinationFilter filter = DestinationFilter.parseFilter(new ActiveMQQueue(pattern));
    for (String name : List.of("a", "ab", "b", "a.b", "a.c", "b.b", "a.b.c", "a.x.c", "a.b.c.d")) {
      assertThat(DestinationPattern.of(pattern).matches("queue://" + name))
          .as(name)
          .isEqualTo(filter.matches(new ActiveMQQueue(name)));
    }
  }

  @Test
  void anExistingNameIsNoWildcardUnlessAPrefixSaysSo() {
    List<String> all = List.of("queue://a.>", "queue://a.b", "topic://a.c", "queue://*.b");

    assertThat(select("a.>", all)).containsExactly("queue://a.>");
    assertThat(select("topic://a.>", all)).containsExactly("topic://a.c");
    assertThat(select("wildcard:queue://a.>", all)).containsExactly("queue://a.>", "queue://a.b");
    assertThat(select("exact:a.*", all)).isEmpty();
    assertThat(select("exact:a", List.of("queue://a", "queue://exact:a")))
        .containsExactly("queue://exact:a");
  }

  @Test
  void aBrokersLogHasTheNameOfItsTopic() {
    List<String> all = List.of("log://topic://news.eu", "log://news.us", "topic://news.eu");

    assertThat(select("log://news.*", all))
        .containsExactly("log://topic://news.eu", "log://news.us");
  }

  private static List<String> select(String text, List<String> addresses) {
    return addresses.stream()
        .filter(DestinationPattern.of(text).among(addresses)::matches)
        .toList();
  }
}
